package dev.kvorum.operator.tls;

import dev.kvorum.client.tls.Keytool;
import dev.kvorum.operator.plan.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/** Issues the operator's CAs and the nodes' certificates, one at a time for all clusters. */
final class CertificateIssuer {

  private static final SecureRandom RANDOM = new SecureRandom();

  private final Keytool keytool = new Keytool(Path.of(System.getProperty("java.io.tmpdir")));

  /** Makes a CA. Its name has a random part, so that it differs from the one that it replaces. */
  CertifiedKey ca(String cluster, Keytool.Validity validity) throws CertificateProblem {
    String subject =
        "CN=Kvorum CA %s, O=%s".formatted(HexFormat.of().toHexDigits(RANDOM.nextInt()), cluster);
    List<String> extensions =
        List.of("BasicConstraints:critical=ca:true,pathlen:0", "KeyUsage:critical=keyCertSign");
    try {
      return certified(keytool.selfSigned(new Keytool.Request(subject, extensions, validity)));
    } catch (IOException e) {
      throw notIssued(e);
    }
  }

  /** Makes a certificate for servers and clients of these DNS names, and for loopback. */
  CertifiedKey node(CertifiedKey ca, List<String> names, Keytool.Validity validity)
      throws CertificateProblem {
    List<String> extensions =
        List.of(
            "KeyUsage:critical=digitalSignature",
            "ExtendedKeyUsage=serverAuth,clientAuth",
            names.stream()
                .map(name -> "dns:" + name)
                .collect(Collectors.joining(",", "SubjectAlternativeName=", ",ip:127.0.0.1")));
    try {
      return certified(
          keytool.signedBy(
              new Keytool.Issued(ca.certificate(), ca.key()),
              new Keytool.Request("CN=Kvorum node", extensions, validity)));
    } catch (IOException e) {
      throw notIssued(e);
    }
  }

  private static CertifiedKey certified(Keytool.Issued issued) {
    return new CertifiedKey(List.of(issued.certificate()), issued.key());
  }

  private static CertificateProblem notIssued(IOException cause) {
    return new CertificateProblem(
        Reason.CERTIFICATE_NOT_ISSUED, "keytool has issued no certificate: " + cause);
  }
}
