package dev.kvorum.client;

import dev.kvorum.client.call.Backoff;
import dev.kvorum.client.call.LineWait;
import dev.kvorum.client.call.Transport;
import java.time.Duration;
import java.util.Optional;

/**
 * A call with {@link Option#waitUpTo}, which takes as many requests as its time needs. It has a
 * connection of its own, so that waits can't use up the connections of other calls.
 */
final class KeyWait {
  /** After this time the call notices a frozen node, and the interrupt of a platform thread. */
  private static final long REQUEST_NANOS = Duration.ofSeconds(10).toNanos();

  /** For a call that gets only one request. Proxies give up after a minute. */
  private static final long ONLY_REQUEST_NANOS = Duration.ofSeconds(50).toNanos();

  private static final int NODES_TRIED = 3;

  private final KeyspaceCalls calls;
  private final Operation operation;
  private final long sinceNanos = System.nanoTime();
  private volatile Optional<LineWait> line = Optional.empty();

  private KeyWait(KeyspaceCalls calls, Operation operation) {
    this.calls = calls;
    this.operation = operation;
  }

  static Reply run(KeyspaceCalls shared, Operation operation) {
    Transport own =
        shared.transport().dedicated(shared.settings().timeout().dividedBy(NODES_TRIED));
    var wait = new KeyWait(new KeyspaceCalls(shared.keyspace(), own, shared.settings()), operation);
    Runnable stop = wait::stop;
    try (own) {
      if (!shared.transport().onClose(stop)) {
        wait.stop();
      }
      return wait.await();
    } finally {
      shared.transport().forget(stop);
    }
  }

  /** A request may end early, as after the loss of its node. The next one then waits on. */
  private Reply await() {
    // A further request with the same idempotency key would get the answer of the first.
    if (operation.options().has(Option.Kind.IDEMPOTENCY_KEY)) {
      return send(Math.min(nanosLeft(), ONLY_REQUEST_NANOS));
    }
    Backoff pauses = Backoff.endless();
    while (true) {
      long beganNanos = System.nanoTime();
      long requestNanos = Math.min(nanosLeft(), REQUEST_NANOS);
      Reply reply = send(requestNanos);
      if (!hasWaitedInVain(reply) || nanosLeft() == 0) {
        return reply;
      }
      if (System.nanoTime() - beganNanos < requestNanos) {
        // After an interrupt or a close, the next request fails without being sent.
        calls.transport().pause(Math.min(pauses.nextPauseNanos(), nanosLeft()));
      }
    }
  }

  private Reply send(long requestNanos) {
    var next = new LineWait(sinceNanos, requestNanos);
    line = Optional.of(next);
    return calls.run(operation, calls.begin(operation).with(next), Optional.empty());
  }

  private boolean hasWaitedInVain(Reply reply) {
    if (operation.isWrite()) {
      return !reply.isSuccess();
    }
    return operation.condition().ifNoneMatch.isPresent()
        ? reply.isNotModified()
        : reply.isMissing();
  }

  private long nanosLeft() {
    return Math.max(0, operation.options().waitNanos() - (System.nanoTime() - sinceNanos));
  }

  private void stop() {
    calls.transport().close();
    line.ifPresent(LineWait::leave);
  }
}
