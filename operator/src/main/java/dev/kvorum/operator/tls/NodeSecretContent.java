package dev.kvorum.operator.tls;

import dev.kvorum.client.tls.CertificatePath;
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
 */
record NodeSecretContent(
    CertifiedKey identity,
    List<X509Certificate> cas,
    X509Certificate issuer,
    CertificateState.Expiry expiry) {

  /**
   * @param name the DNS name that the certificate must have
   */
  static NodeSecretContent of(Map<String, String> files, String name, Instant now)
      throws CertificateProblem {
    CertifiedKey identity = CertifiedKey.of(files);
    List<X509Certificate> cas =
        Pem.certificates(ObjectNames.CA_KEY, files.getOrDefault(ObjectNames.CA_KEY, ""));
    var trust = new NodeTrust(cas, name);
    X509Certificate issuer = TrustCheck.verify(trust, identity.chain(), now);
    CertificatePath path = TrustCheck.path(trust, identity.chain());
    var expiry = new CertificateState.Expiry(path.end(), path.caEnd());
    return new NodeSecretContent(identity, cas, issuer, expiry);
  }
}
