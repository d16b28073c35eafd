package dev.kvorum.kvnode.fair;

import dev.kvorum.kvnode.access.User;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.shard.replica.Clock;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Repeats a few requests of each user that a shard has refused as busy. The queues of shards, of
 * logs and between nodes know no users. So a flood gets its refusals at once, and a quiet user
 * waits for room. Any thread.
 */
public final class BusyRetries {
  private static final int WAITING_MAX = 32;
  private static final long PAUSE_NANOS_MIN = Duration.ofMillis(10).toNanos();
  private static final long PAUSE_NANOS_MAX = Duration.ofMillis(200).toNanos();

  private final FairPool places;
  private final Clock clock;

  public BusyRetries(HeapBudget heap, Clock clock) {
    this.clock = clock;
    places = new FairPool(heap.ledger("retries"), PoolSize.ofPlaces(0, WAITING_MAX), clock);
  }

  /**
   * Waits for half of the time at most: a later write would likely end with an unknown outcome.
   *
   * @param isBusy holds only if nothing was done
   */
  public <T> T send(Supplier<T> request, Predicate<T> isBusy, long deadlineNanos) {
    return repeatIfBusy(request.get(), request, isBusy, deadlineNanos);
  }

  /** As {@link #send}, after the first try. */
  public <T> T repeatIfBusy(T first, Supplier<T> request, Predicate<T> isBusy, long deadlineNanos) {
    T answer = first;
    if (!isBusy.test(answer)
        || !User.isName(Requester.current().tenant().user())
        || !places.tryReserve(Requester.current(), 1)) {
      return answer;
    }
    try {
      long untilNanos = deadlineNanos - (deadlineNanos - clock.nanos()) / 2;
      long pauseNanos = PAUSE_NANOS_MIN;
      while (isBusy.test(answer)
          && untilNanos - clock.nanos() > pauseNanos
          && !Thread.currentThread().isInterrupted()) {
        clock.sleepNanos(this, pauseNanos);
        pauseNanos = Math.min(2 * pauseNanos, PAUSE_NANOS_MAX);
        answer = request.get();
      }
      return answer;
    } finally {
      places.release(Requester.current(), 1);
    }
  }
}
