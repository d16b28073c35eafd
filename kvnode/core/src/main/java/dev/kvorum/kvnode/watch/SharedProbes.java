package dev.kvorum.kvnode.watch;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the present of a keyspace with one round over its shards for all watches that wait. A watch
 * never takes the result of a round that began before it asked: that may lack a write which its
 * client knows. Any thread.
 */
final class SharedProbes {
  /** Those who wait for the next round. Invariant: each keyspace here has a thread. */
  private final Map<WatchedKeyspace, List<CompletableFuture<WatchedKeyspace.Probe>>> waiting =
      new HashMap<>();

  WatchedKeyspace.Probe present(WatchedKeyspace keyspace) {
    var result = new CompletableFuture<WatchedKeyspace.Probe>();
    boolean isFirst;
    synchronized (this) {
      isFirst = !waiting.containsKey(keyspace);
      waiting.computeIfAbsent(keyspace, _ -> new ArrayList<>()).add(result);
    }
    if (isFirst) {
      keyspace.context().threads().execute(() -> run(keyspace));
    }
    return result.join();
  }

  private void run(WatchedKeyspace keyspace) {
    for (var round = next(keyspace); !round.isEmpty(); round = next(keyspace)) {
      try {
        WatchedKeyspace.Probe probe = keyspace.probePresent();
        round.forEach(result -> result.complete(probe));
      } catch (RuntimeException e) {
        round.forEach(result -> result.completeExceptionally(e));
      }
    }
  }

  private synchronized List<CompletableFuture<WatchedKeyspace.Probe>> next(
      WatchedKeyspace keyspace) {
    var round = Objects.requireNonNull(waiting.remove(keyspace));
    if (!round.isEmpty()) {
      waiting.put(keyspace, new ArrayList<>());
    }
    return round;
  }
}
