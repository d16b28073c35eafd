package dev.kvorum.kvnode.tls;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A CA that a node trusts.
 *
 * @param since when it appeared in the node's file; the epoch if it was there at the start
 * @param replacedAt when it disappeared from that file
 */
record TrustedCa(X509Certificate certificate, Instant since, Optional<Instant> replacedAt) {

  boolean isReplacedFor(Duration time, Instant now) {
    return replacedAt.filter(at -> !now.isBefore(at.plus(time))).isPresent();
  }
}
