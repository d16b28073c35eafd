package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Knows how far the restores are that load rows through this node. Thread-safe. */
final class RestoreLoads {

  /** After so long without rows, a restore has ended, was killed, or uses another node. */
  private static final long IDLE_NANOS = Duration.ofSeconds(10).toNanos();

  private record Loaded(long shard, ByteProgress bytes, long atNanos) {}

  private final Map<Long, Loaded> byKeyspace = new HashMap<>();

  /**
   * @param shard any of the keyspace
   * @param told without it, only the bytes that are done are known
   */
  synchronized void loaded(
      Keyspace keyspace, long shard, long bytes, Optional<ByteProgress> told, long now) {
    Loaded before =
        byKeyspace.getOrDefault(keyspace.id(), new Loaded(shard, ByteProgress.NONE, now));
    // Requests overtake each other.
    ByteProgress after =
        told.map(
                its ->
                    new ByteProgress(
                        Math.max(its.doneBytes(), before.bytes().doneBytes()), its.totalBytes()))
            .orElseGet(() -> before.bytes().after(bytes));
    byKeyspace.put(keyspace.id(), new Loaded(shard, after, now));
  }

  synchronized List<CopyProgress> copies(ClusterState state, long now) {
    byKeyspace
        .keySet()
        .removeIf(id -> state.keyspaces().stream().noneMatch(each -> each.id() == id));
    return byKeyspace.values().stream()
        .filter(each -> now - each.atNanos() < IDLE_NANOS)
        .map(each -> new CopyProgress(CopyProgress.Kind.RESTORE, each.shard(), each.bytes()))
        .toList();
  }
}
