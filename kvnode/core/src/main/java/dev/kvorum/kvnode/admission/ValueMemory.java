package dev.kvorum.kvnode.admission;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.fair.FairPool;
import dev.kvorum.kvnode.fair.Requester;
import java.time.Duration;

/**
 * Limits the memory of large values, in one phase of requests. Small values never wait: they count
 * as part of their connection. For the threads of a request: it counts for the current {@link
 * Requester}.
 */
public final class ValueMemory {

  public static final int SMALL_BYTES_MAX = 4 << 10;

  /** The work for a response is done, so its wait is no part of the {@link WaitBudget}. */
  private static final Duration RESPONSE_WAIT_MAX = Duration.ofSeconds(2);

  private final FairPool pool;
  private final long copies;

  ValueMemory(FairPool pool, int copies) {
    this.pool = pool;
    this.copies = copies;
  }

  /** For a value that is in the heap already, as {@link FairPool#claim}. */
  public boolean claim(int bytes) {
    return bytes <= SMALL_BYTES_MAX
        || pool.claim(Requester.current(), counted(bytes), RESPONSE_WAIT_MAX);
  }

  /** Reserves memory if there is room now; the caller then gives it back. */
  public boolean tryReserve(int bytes) {
    return bytes <= SMALL_BYTES_MAX || pool.tryReserve(Requester.current(), counted(bytes));
  }

  /** As {@link #tryReserve}, but waits a little in line. The caller must hold none yet. */
  public boolean reserve(int bytes, long deadlineNanos) {
    if (bytes <= SMALL_BYTES_MAX) {
      return true;
    }
    WaitBudget budget = WaitBudget.current(Clock.SYSTEM);
    long untilNanos = System.nanoTime() + budget.entryWaitMax(deadlineNanos).toNanos();
    return budget.count(() -> pool.reserve(Requester.current(), counted(bytes), untilNanos));
  }

  /** Counts a value that has turned out larger or smaller, and can't be refused. */
  public void resize(int reservedBytes, int bytes) {
    if (counted(bytes) > counted(reservedBytes)) {
      pool.add(Requester.current(), counted(bytes) - counted(reservedBytes));
    } else {
      releaseExcess(bytes, reservedBytes);
    }
  }

  public void release(int bytes) {
    releaseExcess(0, bytes);
  }

  /** Gives back the excess of a value that turned out to be smaller. */
  public void releaseExcess(int kept, int bytes) {
    if (bytes > SMALL_BYTES_MAX) {
      pool.release(Requester.current(), counted(bytes) - counted(kept));
    }
  }

  private long counted(int bytes) {
    return bytes <= SMALL_BYTES_MAX ? 0 : bytes * copies;
  }
}
