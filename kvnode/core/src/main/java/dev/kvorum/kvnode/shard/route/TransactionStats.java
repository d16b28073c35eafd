package dev.kvorum.kvnode.shard.route;

import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** What this node knows of transactions across shards, for metrics and warnings. Any thread. */
public final class TransactionStats {
  /** How a transaction has ended that this node has coordinated. */
  public enum End {
    COMMITTED,
    PRECONDITION_FAILED,
    REFUSED,
    UNKNOWN
  }

  /**
   * The oldest lock in a shard that this node leads.
   *
   * @param home the shard that has to decide on it
   */
  public record OldestLock(long ageMillis, long home) {}

  private final LongAdder[] ended =
      Stream.generate(LongAdder::new).limit(End.values().length).toArray(LongAdder[]::new);
  private final LongAdder restarts = new LongAdder();
  private volatile Map<Long, OldestLock> oldestLocks = Map.of();

  public void count(End end) {
    ended[end.ordinal()].increment();
  }

  public long ended(End end) {
    return ended[end.ordinal()].sum();
  }

  /** An attempt has not come to a result, and another one begins. */
  public void countRestart() {
    restarts.increment();
  }

  public long restarts() {
    return restarts.sum();
  }

  /** By shard. */
  public Map<Long, OldestLock> oldestLocks() {
    return oldestLocks;
  }

  public void setOldestLocks(Map<Long, OldestLock> byShard) {
    oldestLocks = Map.copyOf(byShard);
  }
}
