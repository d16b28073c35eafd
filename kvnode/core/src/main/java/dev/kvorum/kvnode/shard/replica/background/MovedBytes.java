package dev.kvorum.kvnode.shard.replica.background;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongPredicate;

/**
 * Counts the bytes that a node has sent in snapshots, fetched in sweeps, or copied from one of its
 * replicas to another. Thread-safe.
 */
public final class MovedBytes {

  private final LongAdder sum = new LongAdder();
  private final Map<Long, Long> byShard = new ConcurrentHashMap<>();

  public void add(long shard, long bytes) {
    sum.add(bytes);
    byShard.merge(shard, bytes, Long::sum);
  }

  public long sum() {
    return sum.sum();
  }

  /** Forgets the shards that no longer exist, and returns the bytes of the others. */
  public Map<Long, Long> byShard(LongPredicate exists) {
    byShard.keySet().removeIf(shard -> !exists.test(shard));
    return Map.copyOf(byShard);
  }
}
