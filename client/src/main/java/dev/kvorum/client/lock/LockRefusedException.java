package dev.kvorum.client.lock;

import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.RequestFailedException;

/** A lock can't be taken, and waiting doesn't help. */
public final class LockRefusedException extends Exception {

  private static final long serialVersionUID = 1;

  private final transient ProblemDetail problem;
  private final boolean mayBeTaken;

  LockRefusedException(ProblemDetail problem) {
    super(problem.summary());
    this.problem = problem;
    this.mayBeTaken = problem.isOutcomeUnknown();
  }

  /**
   * @param failed has ended with an answer
   */
  LockRefusedException(RequestFailedException failed) {
    super(failed.getMessage(), failed);
    this.problem = failed.failure().problem().orElseThrow();
    this.mayBeTaken = failed.isOutcomeUnknown();
  }

  public ProblemDetail problem() {
    return problem;
  }

  /** Whether an attempt may have taken the lock, which is then free after its TTL. */
  public boolean mayBeTaken() {
    return mayBeTaken;
  }
}
