package dev.kvorum.operator.tls;

import dev.kvorum.operator.plan.Step;
import java.time.Instant;
import java.util.Optional;

/** The state of the nodes' certificate in one reconciliation. */
public sealed interface CertificateState {

  /** No pod has TLS, or is about to. */
  record Unused() implements CertificateState {}

  /**
   * Nodes can start with the certificate.
   *
   * @param upkeep why the operator can't renew it, or can't publish its CAs
   */
  record Usable(Expiry expiry, Optional<Step.Refuse> upkeep) implements CertificateState {}

  /** No node could start with the Secret, or the operator can't read it. */
  record Unusable(Step.Refuse why) implements CertificateState {}

  /** The earliest end on the whole chain of the certificate, and the earliest among its CAs. */
  record Expiry(Instant certificate, Instant ca) {}
}
