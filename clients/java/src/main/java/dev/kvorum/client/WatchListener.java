package dev.kvorum.client;

import dev.kvorum.client.call.ClientLog;

/**
 * Gets what a {@link Watch} finds, one call at a time, on the watch's thread. A method that throws
 * ends the watch.
 */
@FunctionalInterface
public interface WatchListener {
  /**
   * A key has changed, or is listed. The last state of each key always comes. Quick changes of a
   * key may come as one, unless it is a {@link Keyspace#watchAll}. A change may come twice.
   */
  void onChange(Change change);

  /**
   * The {@link Watch#cursor} has moved behind the changes so far. Store it with their effects, for
   * {@link From#cursor}.
   */
  default void onCursor(String cursor) {}

  /** With {@link From#START}: all keys have come, and only changes follow. */
  default void onListed() {}

  /**
   * With {@link From#START}: changes were missed or a list could not go on, so all keys come again.
   * A key that doesn't come before the next {@link #onListed} is gone.
   */
  default void onReset() {}

  /** The watch has lost its node or has found none, and keeps trying. */
  default void onRetry(KvorumException cause) {}

  /**
   * The watch has ended without being closed; no call follows. By default this is logged.
   *
   * @param cause what this listener has thrown, or a {@link NotDoneException}: with the problem
   *     {@code history-gone} if changes were missed, {@code keyspace-not-found}, {@code forbidden}
   *     or another that time doesn't cure
   */
  default void onError(Throwable cause) {
    ClientLog.warn("A watch has ended", cause);
  }
}
