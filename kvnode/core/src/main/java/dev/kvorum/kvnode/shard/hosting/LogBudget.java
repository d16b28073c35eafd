package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.shard.replica.LogPressure;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import java.time.Duration;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * Keeps the logs of all replicas together within their share of the volume, and their index within
 * its share of the heap. Used on the replica thread.
 */
public final class LogBudget {
  private static final long CHECK_NANOS = Duration.ofMillis(100).toNanos();

  /** The index gets this part of the heap's share for log entries. */
  private static final int INDEX_DIVISOR = 8;

  private final Wal wal;
  private final HeapAccount heap;
  private final Supplier<List<RaftReplica>> replicas;
  private long indexBytes;
  private long nextNanos;

  public LogBudget(Wal wal, HeapAccount heap, Supplier<List<RaftReplica>> replicas, long now) {
    this.wal = wal;
    this.heap = heap;
    this.replicas = replicas;
    nextNanos = now;
  }

  public void tick(long now) {
    if (now - nextNanos < 0) {
      return;
    }
    nextNanos = now + CHECK_NANOS;
    List<RaftReplica> all = replicas.get();
    long _ = enforce(all, wal::retainedBytes, wal.space().logShareBytes());
    long index = enforce(all, wal::indexBytes, heap.limitBytes() / INDEX_DIVISOR);
    heap.add(index - indexBytes);
    indexBytes = index;
  }

  /** Above the share, compacts the logs that take more than an equal part. Returns the total. */
  private static long enforce(List<RaftReplica> all, LongUnaryOperator bytesOf, long shareBytes) {
    long total = all.stream().mapToLong(RaftReplica::id).map(bytesOf).sum();
    LogPressure pressure = LogPressure.of(total, shareBytes);
    if (pressure != LogPressure.NONE) {
      all.stream()
          .filter(replica -> bytesOf.applyAsLong(replica.id()) > shareBytes / all.size())
          .forEach(replica -> replica.shortenLog(pressure));
    }
    return total;
  }
}
