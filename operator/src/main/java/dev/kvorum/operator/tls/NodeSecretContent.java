package dev.kvorum.operator.tls;

import dev.kvorum.client.tls.NodeTrust;
import dev.kvorum.operator.model.ObjectNames;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The content of the nodes' Secret, which has passed all checks.
 *
 * @param cas those of {@code ca.crt}
 * @param issuer the one of them that vouches for the certificate
 * @param suitsOldNodes whether a node of 0.2.0 starts with these files
 */
record NodeSecretContent(
    CertifiedKey identity,
    List<X509Certificate> cas,
    X509Certificate issuer,
    boolean suitsOldNodes) {

  /**
   * @param name the DNS name that the certificate must have
   */
  static NodeSecretContent of(Map<String, String> files, String name, Instant now)
      throws CertificateProblem {
    CertifiedKey identity = CertifiedKey.of(files);
    List<X509Certificate> cas =
        Pem.certificates(ObjectNames.CA_KEY, files.getOrDefault(ObjectNames.CA_KEY, ""));
    return new NodeSecretContent(
        identity,
        cas,
        TrustCheck.verify(new NodeTrust(cas, name), identity.chain(), now),
        identity.suitsOldNodes(files));
  }

  CertificateState.Expiry expiry() {
    return new CertificateState.Expiry(
        identity.certificate().getNotAfter().toInstant(), issuer.getNotAfter().toInstant());
  }
}
