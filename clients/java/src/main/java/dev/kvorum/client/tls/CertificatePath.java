package dev.kvorum.client.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * The certificates that a client checks. It refuses the first one once any of them has expired.
 *
 * @param certificates that of a node, then its intermediate CAs, and last the trusted CA
 */
public record CertificatePath(List<X509Certificate> certificates) {

  public X509Certificate trustedCa() {
    return certificates.get(certificates.size() - 1);
  }

  public X509Certificate firstToExpire() {
    return certificates.stream()
        .min(Comparator.comparing(X509Certificate::getNotAfter))
        .orElseThrow();
  }

  /** The earliest end of all certificates. */
  public Instant end() {
    return firstToExpire().getNotAfter().toInstant();
  }

  /** The earliest end of the CAs. A certificate that is trusted itself is its own CA. */
  public Instant caEnd() {
    int firstCa = Math.min(1, certificates.size() - 1);
    return new CertificatePath(certificates.subList(firstCa, certificates.size())).end();
  }
}
