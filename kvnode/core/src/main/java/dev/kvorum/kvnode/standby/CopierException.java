package dev.kvorum.kvnode.standby;

/** The copier can't begin, or can't go on. */
public final class CopierException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String advice;
  private final boolean isFinal;

  private CopierException(String what, String advice, boolean isFinal) {
    super(what);
    this.advice = advice;
    this.isFinal = isFinal;
  }

  /** The same command may succeed later. */
  static CopierException forNow(String what, String advice) {
    return new CopierException(what, advice, false);
  }

  /** The user has to decide how to go on, so nothing should start the copier again by itself. */
  static CopierException forGood(String what, String advice) {
    return new CopierException(what, advice, true);
  }

  /** Safety rule F4. */
  static CopierException stopped(long standby, String why) {
    return forGood(
        "standby %d has stopped: %s".formatted(standby, why),
        "It keeps its data, and can still be promoted. --again %d begins a new standby beside it."
            .formatted(standby));
  }

  public String advice() {
    return advice;
  }

  public boolean isFinal() {
    return isFinal;
  }
}
