package dev.kvorum.kvnode.http.connection;

import dev.kvorum.kvnode.fair.Places;
import dev.kvorum.kvnode.fair.PoolSize;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.RequestMemory;
import dev.kvorum.kvnode.http.common.ValueMemory;

/** Limits the requests that are answered at one time. Any thread. */
public final class RequestPlaces {

  /** While no more than this part is in use, requests take no lock. */
  private static final int UNSHARED_PART = 4;

  private final Places places;
  private final Problem busy;

  /**
   * @param whenBusy the detail of a refusal
   */
  public RequestPlaces(RequestMemory memory, int max, String whenBusy) {
    int unshared = max / UNSHARED_PART;
    places =
        new Places(
            unshared,
            memory.pool(
                "requests", PoolSize.ofPlaces(max - unshared, max / PoolSize.RESERVE_PART)));
    busy = Problem.of(ProblemType.BUSY, whenBusy);
  }

  /** For the current requester; throws the problem {@code busy}. */
  Places.Taken take() {
    return places.claim(ValueMemory.WAIT_MAX).orElseThrow(busy::asException);
  }
}
