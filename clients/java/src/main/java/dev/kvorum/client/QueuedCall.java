package dev.kvorum.client;

import dev.kvorum.client.KeyspaceCalls.Begun;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.Route;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A call that a {@link Batcher} carries out. */
abstract sealed class QueuedCall permits AsyncCall, BlockingCall {
  private static final int JOINED_VALUE_BYTES_MAX = 128 << 10;

  final KeyspaceCalls calls;
  final Operation operation;
  final Begun begun;
  final Optional<Route> route;
  final ByteBuffer key;
  final int bytes;

  /**
   * Whether it may be a line of a batch. One malformed line would have all rejected. The {@link
   * CallQueue} clears it when a batch with this call was rejected for being a batch.
   */
  boolean isJoinable;

  /** The next asynchronous call for the same key. The {@link CallQueue} owns it. */
  @Nullable QueuedCall next;

  /** Whether the {@link CallQueue} has been told of its end. */
  boolean isFinished;

  private @Nullable Supplier<Reply> outcome;
  private boolean mayBeApplied;
  private boolean wasServedAtOnce;
  private int returnedBytes;

  QueuedCall(KeyspaceCalls calls, Operation operation, Begun begun, Optional<Route> route) {
    this.calls = calls;
    this.operation = operation;
    this.begun = begun;
    this.route = route;
    key = ByteBuffer.wrap(operation.key());
    bytes = BatchLines.bytesMax(operation);
    isJoinable =
        begun.headers().isEmpty()
            && operation.sizeProblem().isEmpty()
            && operation.value().length <= JOINED_VALUE_BYTES_MAX
            && operation.fitsBulkLine();
  }

  /** Ends it by a request of its own. Nothing of it has been done so far. */
  abstract void endAlone();

  /** Hands the outcome to the caller. */
  abstract void complete();

  /** Returns false if it must get no further attempt, as its caller is interrupted. */
  abstract boolean claimAttempt();

  void end(Reply reply, int attempts) {
    wasServedAtOnce = attempts == 1;
    returnedBytes = reply.value().length;
    end(
        () -> {
          calls.report(begun, CallListener.Outcome.RESULT, attempts);
          return reply;
        });
  }

  void end(CallFailedException cause, int attempts) {
    mayBeApplied = cause.isOutcomeUnknown();
    end(
        () -> {
          throw calls.failed(begun, attempts, cause);
        });
  }

  /** With an exception that the listener knows, or need not know. */
  void end(Throwable thrown) {
    mayBeApplied = !(thrown instanceof NotDoneException);
    end(
        () -> {
          if (thrown instanceof Error error) {
            throw error;
          }
          throw thrown instanceof RuntimeException same ? same : new CompletionException(thrown);
        });
  }

  final void end(Supplier<Reply> outcome) {
    this.outcome = outcome;
  }

  boolean hasEnded() {
    return outcome != null;
  }

  /** Whether the first batch that it was in has brought its result. */
  boolean wasServedAtOnce() {
    return wasServedAtOnce;
  }

  /** The size of the value that a batch has brought it. */
  int returnedBytes() {
    return returnedBytes;
  }

  /** Whether it may still take effect, after a later call for its key. */
  boolean isOutcomeUnknown() {
    return operation.isWrite() && mayBeApplied;
  }

  /** Tells the listener, and returns or throws what the caller gets. Call it once. */
  final Reply outcome() {
    return Objects.requireNonNull(outcome).get();
  }

  final Reply runAlone() {
    return calls.run(operation, begun, route);
  }
}
