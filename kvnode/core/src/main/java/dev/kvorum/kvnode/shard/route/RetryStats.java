package dev.kvorum.kvnode.shard.route;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts this node's requests that had to be retried while shards split, merged and moved, for the
 * summary of an operation. Any thread.
 */
public final class RetryStats {

  /** Pauses that end within this time count as one, the longest: they waited for the same event. */
  private static final long GROUPING_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Enough for at least ten seconds; the coordinator asks more often. */
  private static final int KEPT_MAX = 128;

  private record Pause(long endedNanos, long lastedNanos) {}

  private final LongAdder requests = new LongAdder();
  private final LongAdder retried = new LongAdder();
  private final LongAdder failed = new LongAdder();

  /** Oldest first, without pauses that a later one equals or exceeds. */
  private final Deque<Pause> longest = new ArrayDeque<>();

  void begun() {
    requests.increment();
  }

  /**
   * A request has ended that was retried, since a shard didn't own its key or had no leader.
   *
   * @param sinceNanos when its first attempt failed
   */
  void ended(long sinceNanos, long nowNanos) {
    retried.increment();
    var pause = new Pause(nowNanos, nowNanos - sinceNanos);
    synchronized (longest) {
      while (!longest.isEmpty() && longest.getLast().lastedNanos() <= pause.lastedNanos()) {
        longest.removeLast();
      }
      if (longest.isEmpty() || nowNanos - longest.getLast().endedNanos() >= GROUPING_NANOS) {
        longest.addLast(pause);
      }
      if (longest.size() > KEPT_MAX) {
        longest.removeFirst();
      }
    }
  }

  /** As {@link #ended}, but no shard has served the request. */
  void failed(long sinceNanos, long nowNanos) {
    failed.increment();
    ended(sinceNanos, nowNanos);
  }

  /** All requests, retried or not. */
  public long requests() {
    return requests.sum();
  }

  /** Requests that were retried, or failed at the first attempt, and have ended. */
  public long retried() {
    return retried.sum();
  }

  /** Requests that no shard served in time, or whose answer was lost. */
  public long failures() {
    return failed.sum();
  }

  /**
   * The longest time that a request was retried for, of those that ended since a monotonic time
   * within the last ten seconds. May leave out one that ended shortly after a longer one.
   */
  public long longestNanosSince(long sinceNanos) {
    synchronized (longest) {
      return longest.stream()
          .filter(pause -> pause.endedNanos() - sinceNanos >= 0)
          .mapToLong(Pause::lastedNanos)
          .findFirst()
          .orElse(0);
    }
  }
}
