package dev.kvorum.operator.tls;

import dev.kvorum.client.tls.NodeTrust;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;

/** Decides when the operator's CA issues the nodes another certificate. */
final class Renewal {

  /** Kubelet brings a changed Secret to its pods, and nodes read it, within 90 seconds. */
  static final Duration SPREAD = Duration.ofMinutes(2);

  private Renewal() {}

  /**
   * A certificate is due after two thirds of its time. That of a former CA is due once the new CA
   * has reached all nodes, so that even a node that restarts meanwhile is trusted at once.
   *
   * @param trust the CAs that the nodes' Secret is about to have, the current one first
   * @param caSince when the current CA was made
   */
  static boolean isDue(CertifiedKey current, NodeTrust trust, Instant caSince, Instant now) {
    X509Certificate issuer;
    try {
      issuer = TrustCheck.verify(trust, current.chain(), now);
    } catch (CertificateProblem _) {
      return true;
    }
    if (!issuer.equals(trust.cas().getFirst())) {
      return !now.isBefore(caSince.plus(SPREAD));
    }
    Instant from = current.certificate().getNotBefore().toInstant();
    Duration life = Duration.between(from, current.certificate().getNotAfter().toInstant());
    return !now.isBefore(from.plus(life.multipliedBy(2).dividedBy(3)));
  }
}
