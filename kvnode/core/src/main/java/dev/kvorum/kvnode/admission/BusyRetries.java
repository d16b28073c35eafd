package dev.kvorum.kvnode.admission;

import dev.kvorum.kvnode.access.User;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.fair.FairPool;
import dev.kvorum.kvnode.fair.PoolSize;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Repeats a few requests of each user that a later check has refused as busy. The queues of shards,
 * of logs and between nodes know no users, and refuse everybody alike. So most requests of a flood
 * get their refusals at once, while a quiet user's requests wait for room. This stage also works on
 * a node that is not shared, because the flood may enter through another node. Any thread.
 */
final class BusyRetries implements WriteStage {
  private static final int WAITING_MAX = 32;
  private static final long PAUSE_NANOS_MIN = Duration.ofMillis(10).toNanos();
  private static final long PAUSE_NANOS_MAX = Duration.ofMillis(200).toNanos();

  private final FairPool waiting;
  private final Clock clock;

  BusyRetries(HeapBudget heap, Clock clock) {
    this.clock = clock;
    waiting = new FairPool(heap.ledger("retries"), PoolSize.ofPlaces(0, WAITING_MAX), clock);
  }

  @Override
  public boolean counts(Write write) {
    return hasUser();
  }

  @Override
  public List<Outcome.OfWrite> admit(Write write, Function<Write, List<Outcome.OfWrite>> next) {
    List<Outcome.OfWrite> first = next.apply(write);
    return areAllBusy(first)
        ? repeat(first, () -> next.apply(write), BusyRetries::areAllBusy, write.waitUntilNanos())
        : first;
  }

  /**
   * @param first the answer to the first try
   */
  <T> T repeatRead(T first, Supplier<T> read, Predicate<T> isBusy, long deadlineNanos) {
    return isBusy.test(first) && hasUser()
        ? repeat(first, read, isBusy, WaitBudget.current(clock).untilNanos(deadlineNanos))
        : first;
  }

  /** Whether nothing was done, and the same request may succeed later. */
  static boolean areAllBusy(List<? extends Outcome> outcomes) {
    return !outcomes.isEmpty() && outcomes.stream().allMatch(BusyRetries::mayPass);
  }

  /** A group whose keys a split has divided can never succeed as one group. */
  private static boolean mayPass(Outcome outcome) {
    return outcome instanceof Outcome.Busy(Limit limit) && limit != Limit.SHARD_SPLIT;
  }

  /** Among anonymous clients the node can't tell a quiet client from a flood. */
  private static boolean hasUser() {
    return User.isName(Requester.current().tenant().user());
  }

  private <T> T repeat(T first, Supplier<T> request, Predicate<T> isBusy, long untilNanos) {
    if (!waiting.tryReserve(Requester.current(), 1)) {
      return first;
    }
    try {
      T answer = first;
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
      waiting.release(Requester.current(), 1);
    }
  }
}
