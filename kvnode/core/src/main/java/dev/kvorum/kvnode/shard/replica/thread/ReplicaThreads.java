package dev.kvorum.kvnode.shard.replica.thread;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.log.WalWriter;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * The replica threads of a node. A replica stays on one of them, which its shard's id decides. The
 * first one has meta, and does the node's work of each tick.
 *
 * <p>While one thread is stuck, the others wait for it, so that the whole node falls silent.
 * Otherwise other nodes would still hear this one, and never replace a quiescent leader on the
 * stuck thread (safety rule 6).
 */
public final class ReplicaThreads implements ReplicaScheduler {

  /** Replicas take a third of a put's processor time. */
  private static final int PROCESSORS_EACH = 3;

  private static final int DEFAULT_MAX = 8;

  /** Longer than a turn or a tick at rest takes, and shorter than an election timeout. */
  private static final long STUCK_NANOS = Duration.ofMillis(200).toNanos();

  private final Clock clock;
  private final List<ReplicaThread> threads;

  /** When each thread last came to a tick. */
  private final AtomicLongArray tickedAtNanos;

  private volatile LongConsumer onTick = _ -> {};
  private volatile boolean stopping;

  /**
   * @param unforcedLog see {@link ReplicaThread}; only a single thread can take over the log
   */
  public ReplicaThreads(int count, Clock clock, Optional<WalWriter> unforcedLog) {
    this.clock = clock;
    threads =
        Stream.generate(() -> new ReplicaThread(clock, unforcedLog.filter(_ -> count == 1)))
            .limit(count)
            .toList();
    tickedAtNanos = new AtomicLongArray(count);
    for (int i = 0; i < count; i++) {
      int index = i;
      tickedAtNanos.set(index, clock.nanos());
      threads.get(index).everyTick(_ -> tick(index));
    }
  }

  public static int defaultCount(int processors) {
    return Math.clamp(processors / PROCESSORS_EACH, 1, DEFAULT_MAX);
  }

  /** Each needs a thread of its own to run it. */
  public List<? extends Runnable> tasks() {
    return threads;
  }

  /**
   * @param task called with the time at every tick of the first thread
   */
  public void everyTick(LongConsumer task) {
    onTick = task;
  }

  public List<RaftReplica> replicas() {
    return threads.stream().flatMap(thread -> thread.replicas().stream()).toList();
  }

  @Override
  public void add(RaftReplica replica) {
    threadOf(replica).add(replica);
  }

  @Override
  public void remove(RaftReplica replica, Runnable then) {
    threadOf(replica).remove(replica, then);
  }

  @Override
  public void wake(RaftReplica replica) {
    threadOf(replica).wake(replica);
  }

  /** Ends all waiting requests, and then the threads. */
  public void stop() {
    stopping = true;
    threads.forEach(ReplicaThread::stop);
  }

  private ReplicaThread threadOf(RaftReplica replica) {
    return threads.get((int) (replica.shard() % threads.size()));
  }

  private void tick(int index) {
    long now = clock.nanos(); // the turns of this tick may have taken long
    tickedAtNanos.set(index, now);
    while (!stopping && isOneStuck(now)) {
      LockSupport.parkNanos(this, ReplicaThread.TICK_NANOS);
      now = clock.nanos();
      tickedAtNanos.set(index, now);
    }
    if (index == 0) {
      onTick.accept(now);
    }
  }

  private boolean isOneStuck(long now) {
    for (int i = 0; i < threads.size(); i++) {
      if (now - tickedAtNanos.get(i) > STUCK_NANOS) {
        return true;
      }
    }
    return false;
  }
}
