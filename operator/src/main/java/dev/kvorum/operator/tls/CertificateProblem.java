package dev.kvorum.operator.tls;

import dev.kvorum.operator.plan.Reason;
import dev.kvorum.operator.plan.Step;

/** A certificate can't be read, used or issued. The message is for conditions and Events. */
public final class CertificateProblem extends Exception {

  private static final long serialVersionUID = 1;

  private final Reason reason;

  CertificateProblem(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  static CertificateProblem unusable(String message) {
    return new CertificateProblem(Reason.CERTIFICATE_UNUSABLE, message);
  }

  /** The same problem, with the name of the Secret that has it. */
  CertificateProblem inSecret(String secret) {
    return new CertificateProblem(reason, "Secret %s: %s".formatted(secret, getMessage()));
  }

  Step.Refuse refusal() {
    return new Step.Refuse(reason, String.valueOf(getMessage()));
  }
}
