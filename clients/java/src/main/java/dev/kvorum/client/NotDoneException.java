package dev.kvorum.client;

import dev.kvorum.client.call.CallFailedException;

/**
 * A call has failed and has changed nothing, now or later. Calling again is safe. Each failed read
 * throws this.
 */
public final class NotDoneException extends KvorumException {
  private static final long serialVersionUID = 1;

  /**
   * Makes one for the tests of an application.
   *
   * @param reason why nothing was done
   */
  public NotDoneException(String reason) {
    this("the call", new CallFailedException(reason));
  }

  NotDoneException(String call, CallFailedException cause) {
    super(call + " was not done", cause);
  }

  NotDoneException(String call, Problem problem) {
    super(call + " was not done", problem);
  }
}
