package dev.kvorum.kvnode.admission;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.fair.Places;
import dev.kvorum.kvnode.fair.PoolSize;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import java.util.Optional;

/** Limits the requests that are answered at one time. Any thread. */
public final class RequestsInFlight {

  /** While no more than this part is in use, requests take no lock. */
  private static final int UNSHARED_PART = 4;

  private final Places places;
  private final int max;
  private final Limit limit;

  /**
   * @param limit names this stage in a refusal
   */
  public RequestsInFlight(RequestMemory memory, int max, Limit limit) {
    this.max = max;
    this.limit = limit;
    int unshared = max / UNSHARED_PART;
    places =
        new Places(
            unshared,
            memory.pool(
                "requests", PoolSize.ofPlaces(max - unshared, max / PoolSize.RESERVE_PART)));
  }

  /** A place for the current requester; empty if it is refused. */
  public Optional<Places.Taken> take() {
    return places.takeUnshared().or(this::claimShared);
  }

  private Optional<Places.Taken> claimShared() {
    WaitBudget budget = WaitBudget.current(Clock.SYSTEM);
    return budget.count(() -> places.claim(budget.entryWaitMax()));
  }

  public int max() {
    return max;
  }

  public Limit limit() {
    return limit;
  }
}
