package dev.kvorum.client;

import dev.kvorum.client.KeyspaceCalls.Begun;
import dev.kvorum.client.call.Route;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A call whose thread waits for it. That thread tells the listener and makes the exception, as if
 * it had sent the request. It sends no batch: its interrupt would close the socket of all.
 */
final class BlockingCall extends QueuedCall {
  /** Encoding a larger value as JSON costs more than its own request. */
  private static final int VALUE_BYTES_MAX = 8 << 10;

  private static final long TIMEOUT_NANOS_MIN = Duration.ofMillis(100).toNanos();

  private final Thread caller = Thread.currentThread();
  private volatile boolean isComplete;
  private volatile boolean isInterrupted;

  BlockingCall(KeyspaceCalls calls, Operation operation, Begun begun, Route route) {
    super(calls, operation, begun, Optional.of(route));
  }

  /** Whether it gains by a batch, and has the time to wait for one. */
  boolean mayWait() {
    return isJoinable
        && operation.value().length <= VALUE_BYTES_MAX
        && timeoutNanos() >= TIMEOUT_NANOS_MIN
        && !caller.isInterrupted();
  }

  /**
   * Needs no timer: the queue and the batch both end the call by its deadline.
   *
   * @param withdraw ends the call if it is still in the queue
   */
  Reply await(Consumer<BlockingCall> withdraw) {
    while (!isComplete) {
      LockSupport.park(this);
      if (Thread.interrupted()) {
        isInterrupted = true;
        withdraw.accept(this);
      }
    }
    if (isInterrupted) {
      caller.interrupt();
    }
    return outcome();
  }

  @Override
  void endAlone() {
    end(this::runAlone);
  }

  @Override
  void complete() {
    isComplete = true;
    LockSupport.unpark(caller);
  }

  @Override
  boolean isInterrupted() {
    // The flag of a caller that has not woken up yet counts, too.
    return caller.isInterrupted() || isInterrupted;
  }
}
