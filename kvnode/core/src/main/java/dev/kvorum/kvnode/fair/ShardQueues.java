package dev.kvorum.kvnode.fair;

import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.meta.ClusterMap;
import dev.kvorum.kvnode.meta.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the queues of shards short while several users use this node. A shard serves writes in the
 * order of their arrival, and knows no users. So those beyond its {@link QueueLimit} wait here, in
 * a {@link FairPool}. Any thread.
 */
public final class ShardQueues {

  /** The node counts as shared for so long after two users have used it. */
  private static final long SHARED_NANOS = Duration.ofSeconds(30).toNanos();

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
  private final LargeWrites largeWrites;
  private final Map<Long, OfShard> byShard = new ConcurrentHashMap<>();
  private volatile @Nullable String firstUser;
  private volatile boolean hasSecondUser;
  private volatile boolean wasShared;
  private long periodStartNanos;

  /**
   * @param backlog by shard, how many committed entries its replica here has yet to apply
   */
  public ShardQueues(ClusterMap map, LongUnaryOperator backlog, HeapBudget heap, Clock clock) {
    this.backlog = backlog;
    this.map = map;
    this.heap = heap;
    this.clock = clock;
    largeWrites = new LargeWrites(heap, clock);
    periodStartNanos = clock.nanos();
  }

  /** The current requester reads or writes. */
  public void noteRequest() {
    String user = Requester.current().tenant().user();
    if (hasSecondUser || user.equals(firstUser) || user.equals(Requester.NODE.tenant().user())) {
      return;
    }
    if (firstUser == null) {
      firstUser = user;
    } else {
      hasSecondUser = true;
    }
  }

  /**
   * Sends a write when it is its turn; empty if that takes over three quarters of its time. A later
   * start would likely end with an unknown outcome.
   */
  public List<Outcome.OfWrite> send(
      String keyspace, Command command, long deadlineNanos, Supplier<List<Outcome.OfWrite>> write) {
    Optional<ShardDescriptor> shard =
        isShared() ? map.locate(keyspace, command.hash()) : Optional.empty();
    return shard.isEmpty()
        ? write.get()
        : largeWrites
            .send(
                command,
                deadlineNanos,
                () ->
                    Optional.of(
                        byShard
                            .computeIfAbsent(shard.get().id(), OfShard::new)
                            .send(deadlineNanos, write)
                            .orElseGet(() -> refused(command, Limit.SHARD_WRITES))))
            .orElseGet(() -> refused(command, Limit.LARGE_WRITES));
  }

  private static List<Outcome.OfWrite> refused(Command command, Limit limit) {
    return Collections.nCopies(
        command instanceof WriteGroup group ? group.writes().size() : 1, new Outcome.Busy(limit));
  }

  /** Otherwise no write waits. */
  public boolean isShared() {
    return hasSecondUser || wasShared;
  }

  /** For one thread. */
  public void tick(long nowNanos) {
    largeWrites.tick(nowNanos);
    if (nowNanos - periodStartNanos >= SHARED_NANOS) {
      periodStartNanos = nowNanos;
      wasShared = hasSecondUser;
      firstUser = null;
      hasSecondUser = false;
      byShard.keySet().removeIf(shard -> !wasShared || map.shard(shard).isEmpty());
    }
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

    Optional<List<Outcome.OfWrite>> send(
        long deadlineNanos, Supplier<List<Outcome.OfWrite>> write) {
      if (limit == QueueLimit.NONE) {
        return Optional.of(timed(write));
      }
      long untilNanos = deadlineNanos - (deadlineNanos - clock.nanos()) / 4;
      try (var turn = places.enqueue(Requester.current(), 1)) {
        do {
          long now = clock.nanos();
          if (turn.await(now + Math.min(STUCK_NANOS, untilNanos - now))) {
            awaitReplica(deadlineNanos);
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
    private void awaitReplica(long deadlineNanos) {
      long now = clock.nanos();
      long until = now + Math.min(STUCK_NANOS / 2, (deadlineNanos - now) / 4);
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

    /** Of writes that end at the same moment, one is enough. */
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
