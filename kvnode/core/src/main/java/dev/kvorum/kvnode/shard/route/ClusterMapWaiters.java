package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Lets requests wait for a newer map of the cluster. */
final class ClusterMapWaiters {

  /**
   * The pause between the first attempts while the map stays the same: a fraction of an election.
   */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(25);

  private final ClusterMap map;
  private final Clock clock;
  private final Queue<Thread> waiting = new ConcurrentLinkedQueue<>();

  ClusterMapWaiters(ClusterMap map, Clock clock) {
    this.map = map;
    this.clock = clock;
    map.addListener(_ -> waiting.forEach(LockSupport::unpark));
  }

  /**
   * Waits until the map is newer than this version, but only briefly; longer if the request has
   * waited for long already. Otherwise all requests that wait for a new leader retry so often that
   * they delay its election.
   *
   * @param waitedNanos how long the request has waited already
   */
  void pause(long version, long waitedNanos) {
    long until = clock.nanos() + Math.clamp(waitedNanos / 4, PAUSE_NANOS, PAUSE_NANOS_MAX);
    waiting.add(Thread.currentThread());
    try {
      for (long left = until - clock.nanos();
          left > 0 && !isNewerThan(version);
          left = until - clock.nanos()) {
        clock.parkNanos(this, left);
        if (Thread.interrupted()) {
          throw new ResultWaiter.Interrupted();
        }
      }
    } finally {
      waiting.remove(Thread.currentThread());
    }
  }

  boolean isNewerThan(long version) {
    return map.state().map(ClusterState::version).orElse(0L) > version;
  }
}
