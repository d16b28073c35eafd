package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.shard.replica.CopyProgress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Counts the rows that restores load through this node. Thread-safe. */
final class RestoreLoads {

  /** After so long without rows, a restore has ended, was killed, or uses another node. */
  private static final long IDLE_NANOS = Duration.ofSeconds(10).toNanos();

  private record Loaded(long shard, long rows, long bytes, long atNanos) {
    Loaded plus(Loaded later) {
      return new Loaded(shard, rows + later.rows, bytes + later.bytes, later.atNanos);
    }
  }

  private final Map<Long, Loaded> byKeyspace = new HashMap<>();

  /**
   * @param shard any of the keyspace
   */
  synchronized void loaded(Keyspace keyspace, long shard, int rows, long bytes, long now) {
    byKeyspace.merge(keyspace.id(), new Loaded(shard, rows, bytes, now), Loaded::plus);
  }

  synchronized List<CopyProgress> copies(ClusterState state, long now) {
    byKeyspace
        .keySet()
        .removeIf(id -> state.keyspaces().stream().noneMatch(each -> each.id() == id));
    return byKeyspace.entrySet().stream()
        .filter(each -> now - each.getValue().atNanos() < IDLE_NANOS)
        .map(
            each ->
                new CopyProgress(
                    CopyProgress.Kind.RESTORE,
                    each.getValue().shard(),
                    bytes(each.getKey(), each.getValue(), state)))
        .toList();
  }

  /** Only the record of a restore says how many rows are to come. */
  private static ByteProgress bytes(long keyspace, Loaded here, ClusterState state) {
    long rowBytes = here.bytes() / here.rows();
    return state.restores().records().stream()
        .flatMap(record -> record.keyspaces().stream())
        .filter(part -> part.id() == keyspace)
        .findFirst()
        .map(
            part ->
                new ByteProgress(
                    rowBytes * Math.max(here.rows(), part.rowsLoaded()), rowBytes * part.rows()))
        .orElse(new ByteProgress(here.bytes(), 0));
  }
}
