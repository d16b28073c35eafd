package dev.kvorum.operator.tls;

import dev.kvorum.client.tls.PemFile;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The certificates of a Secret as text (RFC 7468). The parsers' own messages are left out of
 * problems, since they may quote the input.
 */
final class Pem {

  private Pem() {}

  /**
   * @param file the text's name, for the problem
   * @return at least one
   */
  static List<X509Certificate> certificates(String file, String text) throws CertificateProblem {
    List<X509Certificate> certificates;
    try {
      certificates =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)))
              .stream()
              .map(X509Certificate.class::cast)
              .toList();
    } catch (CertificateException _) {
      throw CertificateProblem.unusable(file + " is no complete certificate in PEM");
    }
    if (certificates.isEmpty()) {
      throw CertificateProblem.unusable(file + " is missing or empty");
    }
    return certificates;
  }

  static String text(List<X509Certificate> certificates) {
    return certificates.stream().map(PemFile::encode).collect(Collectors.joining());
  }
}
