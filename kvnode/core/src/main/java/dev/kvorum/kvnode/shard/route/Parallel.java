package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.fair.Requester;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Calls that wait for other nodes or a disk, made at the same time. */
public final class Parallel {

  private Parallel() {}

  /**
   * Returns the results in order once all calls have ended, or throws what one of them has thrown.
   * The first call is made on this thread.
   */
  public static <T, R> List<R> map(List<T> items, Function<T, R> call, Executor threads) {
    Executor inheriting = task -> threads.execute(Requester.inherit(task));
    List<CompletableFuture<R>> others =
        items.stream()
            .skip(1)
            .map(item -> CompletableFuture.supplyAsync(() -> call.apply(item), inheriting))
            .toList();
    List<R> results = new ArrayList<>(items.size());
    try {
      items.stream().limit(1).map(call).forEach(results::add);
    } finally {
      others.forEach(other -> other.exceptionally(_ -> null).join());
    }
    for (CompletableFuture<R> other : others) {
      if (other.isCompletedExceptionally()
          && other.exceptionNow() instanceof RuntimeException failure) {
        throw failure;
      }
      results.add(other.join());
    }
    return results;
  }
}
