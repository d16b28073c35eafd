package dev.kvorum.operator.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The certificate that the operator presents to nodes. One of a new CA waits until the nodes' files
 * have that CA; until then they would refuse it.
 *
 * @param known the CAs that nodes are known to trust
 * @param waitingSince when a certificate of another CA was first read
 */
record AdminIdentity(
    CertifiedKey presented, List<X509Certificate> known, Optional<Instant> waitingSince) {

  static AdminIdentity of(NodeSecretContent certificate) {
    return new AdminIdentity(certificate.identity(), certificate.cas(), Optional.empty());
  }

  /** The identity after the Secret was read with this content. */
  AdminIdentity after(NodeSecretContent read, Instant now) {
    Instant since = waitingSince.orElse(now);
    boolean waits =
        !known.contains(read.issuer())
            && now.isBefore(since.plus(Renewal.SPREAD))
            && now.isBefore(presented.certificate().getNotAfter().toInstant());
    return waits ? new AdminIdentity(presented, known, Optional.of(since)) : of(read);
  }
}
