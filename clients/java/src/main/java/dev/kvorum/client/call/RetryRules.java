package dev.kvorum.client.call;

/**
 * Decides what follows each attempt of one request, or of one line of a batch. It has no clock,
 * socket or random source, so the simulation drives it too.
 *
 * <p>After an attempt with an unknown outcome, only a node's result ends the doubt. Otherwise:
 *
 * <ol>
 *   <li>a node applies a write, and its answer is lost;
 *   <li>the next node rejects the repeat;
 *   <li>the caller is told that nothing was written, and writes again.
 * </ol>
 */
public final class RetryRules {
  private Repetition repetition;
  private boolean isInDoubt;

  /** What the sender does next. */
  public enum Step {
    /** The answer is the result of the call. */
    RESULT,
    /** Send the same request again, with the same {@code ID.N}, after a pause. */
    AGAIN,
    /** Send it again at once, and from now on without a writer, or without its key. */
    AGAIN_WITHOUT_WRITER,
    /** The call fails, and no attempt was or will be carried out. */
    NOT_DONE,
    /** The call fails, and an attempt may have been carried out, or may be yet. */
    UNKNOWN
  }

  public RetryRules(Repetition repetition) {
    this.repetition = repetition;
  }

  public Step after(AttemptEnd end) {
    isInDoubt |= end == AttemptEnd.LOST || end == AttemptEnd.UNTRUSTED;
    return switch (end) {
      case RESULT -> Step.RESULT;
      case REFUSED -> Step.AGAIN;
      case LOST -> isRepeatable() ? Step.AGAIN : Step.UNKNOWN;
      case REJECTED, UNTRUSTED -> giveUp();
      case WRITER_REJECTED -> mayDropWriter() ? dropWriter() : giveUp();
      case TABLE_FULL -> mayDropWriter() ? dropWriter() : withoutKey();
    };
  }

  /** Ends the call without a result, as at its deadline: {@code NOT_DONE} or {@code UNKNOWN}. */
  public Step giveUp() {
    return isInDoubt ? Step.UNKNOWN : Step.NOT_DONE;
  }

  /** Whether the next attempt carries the writer. */
  public boolean hasWriter() {
    return repetition.hasWriter();
  }

  /** Whether the next attempt carries an {@code Idempotency-Key} of the transport. */
  public boolean hasKey() {
    return repetition == Repetition.KEY;
  }

  /** Whether the next attempt is repeated if its answer is lost. */
  public boolean isRepeatable() {
    return repetition != Repetition.NEVER;
  }

  /** Without its writer, a node would not recognize the repeat of an attempt in doubt. */
  private boolean mayDropWriter() {
    return hasWriter() && (!isInDoubt || repetition == Repetition.AT_LEAST_ONCE);
  }

  private Step withoutKey() {
    if (!hasKey() || isInDoubt) {
      return Step.AGAIN;
    }
    repetition = Repetition.NEVER;
    return Step.AGAIN_WITHOUT_WRITER;
  }

  private Step dropWriter() {
    repetition = repetition.withoutWriter();
    return Step.AGAIN_WITHOUT_WRITER;
  }
}
