package dev.kvorum.client;

import dev.kvorum.client.call.CallFailedException;

/**
 * A write may have been applied, may still be applied later, or never will be. Calling again may
 * apply it twice, unless both calls have the same {@link Option#idempotencyKey}, or a condition
 * that only one can meet.
 */
public final class OutcomeUnknownException extends KvorumException {
  private static final long serialVersionUID = 1;

  /**
   * Makes one for the tests of an application.
   *
   * @param reason why the outcome is unknown
   */
  public OutcomeUnknownException(String reason) {
    this("the call", new CallFailedException(reason));
  }

  OutcomeUnknownException(String call, CallFailedException cause) {
    super(call + " has an unknown outcome", cause);
  }
}
