package dev.kvorum.client.http;

/** A request has ended without a node's success, and its {@link RetryPolicy} has given up. */
public final class RequestFailedException extends Exception {

  private static final long serialVersionUID = 1;

  private final transient FailedAttempt lastAttempt;
  private final boolean isOutcomeUnknown;

  RequestFailedException(FailedAttempt lastAttempt, boolean isOutcomeUnknown) {
    super(lastAttempt.failure().reason());
    this.lastAttempt = lastAttempt;
    this.isOutcomeUnknown = isOutcomeUnknown;
  }

  /** That of the last attempt. */
  public Failure failure() {
    return lastAttempt.failure();
  }

  /** Whether a node has answered the last attempt with this type of problem. */
  public boolean is(String problemType) {
    return lastAttempt.hasProblem(problem -> problem.is(problemType));
  }

  /** Whether any attempt may have been carried out, and no node has told the result. */
  public boolean isOutcomeUnknown() {
    return isOutcomeUnknown;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
