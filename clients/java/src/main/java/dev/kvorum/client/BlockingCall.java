package dev.kvorum.client;

import dev.kvorum.client.KeyspaceCalls.Begun;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.Route;
import dev.kvorum.client.call.Transport;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * A call whose thread waits for it. That thread tells the listener and makes the exception, as if
 * it had sent the request. It sends no batch: its interrupt would close the socket of all.
 */
final class BlockingCall extends QueuedCall {
  /** Encoding a larger value as JSON costs more than its own request. */
  private static final int VALUE_BYTES_MAX = 8 << 10;

  private static final long TIMEOUT_NANOS_MIN = Duration.ofMillis(100).toNanos();

  /** The caller and the sender race to end {@code UNSENT}. A withdrawn call is never sent. */
  private enum Stage {
    UNSENT,
    SENT,
    WITHDRAWN
  }

  private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.UNSENT);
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
        && begun.timeoutNanos() >= TIMEOUT_NANOS_MIN
        && !caller.isInterrupted();
  }

  /** Needs no timer: the queue and the batch both end the call by its deadline. */
  Reply await() {
    while (!isComplete) {
      LockSupport.park(this);
      if (Thread.interrupted()) {
        isInterrupted = true;
        if (stage.compareAndSet(Stage.UNSENT, Stage.WITHDRAWN)) {
          caller.interrupt();
          throw calls.failed(begun, 0, new CallFailedException(Transport.INTERRUPTED));
        }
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
  boolean claimAttempt() {
    // The flag of a caller that has not woken up yet counts, too.
    return !caller.isInterrupted()
        && !isInterrupted
        && stage.compareAndExchange(Stage.UNSENT, Stage.SENT) != Stage.WITHDRAWN;
  }
}
