package dev.kvorum.client;

import dev.kvorum.client.KeyspaceCalls.Begun;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A call that a {@link Batcher} carries out. */
final class QueuedCall<T> {
  private static final int KEY_BYTES_MAX = 1024;
  private static final int JOINED_VALUE_BYTES_MAX = 128 << 10;

  final Operation operation;
  final Begun begun;
  final ByteBuffer key;
  final int bytes;

  /** Whether it may be a line of a batch. One malformed line would have all rejected. */
  final boolean isJoinable;

  final CompletableFuture<T> future = new CompletableFuture<>();

  /** The next call for the same key. The {@link CallQueue} owns it. */
  @Nullable QueuedCall<?> next;

  /** Whether the {@link CallQueue} has been told of its end. */
  boolean isFinished;

  private final Function<Reply, T> result;
  private final Executor executor;
  private @Nullable Reply reply;
  private @Nullable Throwable failure;

  /**
   * @param executor completes the future
   */
  QueuedCall(Operation operation, Begun begun, Function<Reply, T> result, Executor executor) {
    this.operation = operation;
    this.begun = begun;
    this.result = result;
    this.executor = executor;
    key = ByteBuffer.wrap(operation.key());
    bytes = BatchLines.bytesMax(operation);
    isJoinable =
        operation.key().length > 0
            && operation.key().length <= KEY_BYTES_MAX
            && operation.value().length <= JOINED_VALUE_BYTES_MAX
            && operation.condition().isSimple()
            && operation.options().fitsBulkLine();
  }

  /** Keeps the outcome for {@link #complete}. */
  void end(Reply reply) {
    this.reply = reply;
  }

  void end(Throwable failure) {
    this.failure = failure;
  }

  boolean hasEnded() {
    return reply != null || failure != null;
  }

  /** Whether it may still take effect, after a later call for its key. */
  boolean isOutcomeUnknown() {
    return operation.isWrite() && failure != null && !(failure instanceof NotDoneException);
  }

  void complete() {
    try {
      executor.execute(this::completeHere);
    } catch (RejectedExecutionException shutDown) {
      completeHere();
    }
  }

  private void completeHere() {
    if (reply == null) {
      future.completeExceptionally(failure);
      return;
    }
    try {
      future.complete(result.apply(reply));
    } catch (RuntimeException notDone) {
      future.completeExceptionally(notDone);
    }
  }
}
