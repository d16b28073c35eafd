package dev.kvorum.kvnode.admission;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.fair.FairPool;
import dev.kvorum.kvnode.fair.PoolSize;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * Limits the writes that a shared node has under way in each shard. A shard serves writes in the
 * order of their arrival, and knows no users, so a quiet user's write would wait behind a whole
 * flood. The writes beyond a {@link QueueLimit} therefore wait here, where the quiet user goes
 * first. Any thread.
 */
final class ShardWrites implements WriteStage {

  /**
   * If no write ends for so long, the shard waits for a leader or a lock, and a limit is no use.
   */
  static final long STUCK_NANOS = Duration.ofSeconds(2).toNanos();

  private static final int RESERVE = 16;

  /** Of committed entries that the replica here has not applied. */
  private static final int BACKLOG_MAX = 16;

  private static final long BACKLOG_POLL_NANOS = Duration.ofMillis(10).toNanos();

  private final ClusterMap map;
  private final LongUnaryOperator backlog;
  private final HeapBudget heap;
  private final Clock clock;
  private final Sharing sharing;
  private final Map<Long, OfShard> byShard = new ConcurrentHashMap<>();

  /**
   * @param backlog by shard, how many committed entries its replica here has yet to apply
   */
  ShardWrites(
      Sharing sharing, ClusterMap map, LongUnaryOperator backlog, HeapBudget heap, Clock clock) {
    this.sharing = sharing;
    this.backlog = backlog;
    this.map = map;
    this.heap = heap;
    this.clock = clock;
  }

  @Override
  public boolean counts(Write write) {
    return sharing.isShared();
  }

  @Override
  public List<Outcome.OfWrite> admit(Write write, Function<Write, List<Outcome.OfWrite>> next) {
    Optional<ShardDescriptor> shard = map.locate(write.keyspace(), write.command().hash());
    return shard.isEmpty()
        ? next.apply(write)
        : byShard
            .computeIfAbsent(shard.get().id(), OfShard::new)
            .send(write.waitUntilNanos(), () -> next.apply(write))
            .orElseGet(() -> write.refused(new Outcome.Busy(Limit.SHARD_WRITES)));
  }

  /** Drops the limits of shards that are gone, and all limits if the node is no longer shared. */
  void forgetUnusedLimits() {
    byShard.keySet().removeIf(shard -> !sharing.isShared() || map.shard(shard).isEmpty());
  }

  private final class OfShard {

    private final FairPool places =
        new FairPool(heap.ledger("writes"), PoolSize.ofPlaces(QueueLimit.NONE, RESERVE), clock);
    private final QueueLimit search = new QueueLimit(clock.nanos());
    private final ReentrantLock searching = new ReentrantLock();
    private final AtomicInteger underWay = new AtomicInteger();
    private volatile int limit = QueueLimit.NONE;
    private volatile long lastEndNanos;
    private final long shard;

    OfShard(long shard) {
      this.shard = shard;
    }

    /** Empty if the write has not got its turn in time. */
    Optional<List<Outcome.OfWrite>> send(long untilNanos, Supplier<List<Outcome.OfWrite>> write) {
      if (limit == QueueLimit.NONE) {
        return Optional.of(timed(write));
      }

      try (var turn = places.enqueue(Requester.current(), 1)) {
        do {
          long now = clock.nanos();
          if (turn.await(now + Math.min(STUCK_NANOS, untilNanos - now))) {
            awaitReplica(untilNanos);
            return Optional.of(timed(write));
          }
          if (clock.nanos() - untilNanos >= 0 || Thread.currentThread().isInterrupted()) {
            return Optional.empty();
          }
        } while (clock.nanos() - lastEndNanos < STUCK_NANOS);
      }
      return Optional.of(timed(write));
    }

    /** A leader doesn't wait for its followers to apply, but the reads of this node do. */
    private void awaitReplica(long untilNanos) {
      long now = clock.nanos();
      long until = now + Math.min(STUCK_NANOS / 2, untilNanos - now);
      while (backlog.applyAsLong(shard) > BACKLOG_MAX
          && clock.nanos() - until < 0
          && !Thread.currentThread().isInterrupted()) {
        clock.sleepNanos(this, BACKLOG_POLL_NANOS);
      }
    }

    private List<Outcome.OfWrite> timed(Supplier<List<Outcome.OfWrite>> write) {
      long began = clock.nanos();
      underWay.incrementAndGet();
      try {
        List<Outcome.OfWrite> outcomes = write.get();
        // A refusal is quick however long the queue is.
        if (!(outcomes.getFirst() instanceof Outcome.Refusal)) {
          ended(began, underWay.get());
        }
        return outcomes;
      } finally {
        underWay.decrementAndGet();
      }
    }

    /** If several writes end at the same moment, measuring one of them is enough. */
    private void ended(long beganNanos, int writes) {
      if (searching.tryLock()) {
        try {
          lastEndNanos = clock.nanos();
          int found = search.afterWrite(beganNanos, lastEndNanos, writes);
          if (found != limit) {
            places.limitTo(found);
            limit = found;
          }
        } finally {
          searching.unlock();
        }
      }
    }
  }
}
