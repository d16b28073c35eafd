package dev.kvorum.kvnode.http.connection;

import dev.kvorum.kvnode.fair.Places;
import dev.kvorum.kvnode.fair.PoolSize;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.RequestMemory;
import dev.kvorum.kvnode.http.common.ValueMemory;
import dev.kvorum.kvnode.shard.machine.result.Limit;

/** Limits the requests that are answered at one time. Any thread. */
public final class RequestPlaces {

  /** While no more than this part is in use, requests take no lock. */
  private static final int UNSHARED_PART = 4;

  private final Places places;
  private final Problem busy;

  /**
   * @param limit names these places in a refusal
   */
  public RequestPlaces(RequestMemory memory, int max, Limit limit) {
    int unshared = max / UNSHARED_PART;
    places =
        new Places(
            unshared,
            memory.pool(
                "requests", PoolSize.ofPlaces(max - unshared, max / PoolSize.RESERVE_PART)));
    busy = Problem.busy(limit, "The node answers " + max + " such requests at a time.");
  }

  /** For the current requester; throws the problem {@code busy}. */
  Places.Taken take() {
    return places.claim(ValueMemory.WAIT_MAX).orElseThrow(busy::asException);
  }
}
