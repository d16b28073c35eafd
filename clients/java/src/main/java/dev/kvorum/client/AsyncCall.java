package dev.kvorum.client;

import dev.kvorum.client.KeyspaceCalls.Begun;
import dev.kvorum.client.call.Route;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;

/** A call whose outcome completes a future, on the client's executor. */
final class AsyncCall<T> extends QueuedCall {
  /** Daemon threads that end when idle. It makes up for one that waits for a future. */
  private static final Executor SHARED_POOL =
      new ForkJoinPool(
          Math.max(4, Runtime.getRuntime().availableProcessors()),
          ForkJoinPool.defaultForkJoinWorkerThreadFactory,
          null,
          true);

  final CompletableFuture<T> future = new CompletableFuture<>();
  private final Function<Reply, T> result;
  private final ContextLoader loader;

  AsyncCall(
      KeyspaceCalls calls,
      Operation operation,
      Begun begun,
      Optional<Route> route,
      Function<Reply, T> result) {
    super(calls, operation, begun, route);
    this.result = result;
    loader = calls.settings().callerLoader();
  }

  @Override
  void endAlone() {
    try {
      Reply reply = runAlone();
      end(() -> reply);
    } catch (KvorumException failed) {
      end(failed);
    }
  }

  @Override
  void complete() {
    Runnable completion = completion();
    try {
      Optional<Executor> own = calls.settings().executor();
      own.orElse(SHARED_POOL).execute(own.isPresent() ? completion : loader.around(completion));
    } catch (RejectedExecutionException | OutOfMemoryError shutDownOrWithoutThread) {
      completion.run();
    }
  }

  private Runnable completion() {
    try {
      T value = result.apply(outcome());
      return () -> future.complete(value);
    } catch (RuntimeException | Error failed) {
      return () -> future.completeExceptionally(failed);
    }
  }

  @Override
  boolean claimAttempt() {
    return true;
  }
}
