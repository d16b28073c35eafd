package dev.kvorum.kvnode.fair;

import dev.kvorum.kvnode.heap.HeapAccount;
import java.util.concurrent.Semaphore;

/**
 * How much a {@link FairPool} gives out.
 *
 * @param max for all reservations together; a single one may be larger
 * @param reserve beyond {@code max} and the account's limit, for tenants that hold little
 * @param overdraft a permit for each byte by which a pool that holds next to nothing may exceed the
 *     account; pools may share it. Otherwise the largest request never fits on a small node, and
 *     work waits for memory that its own earlier stage holds
 */
public record PoolSize(HeapAccount account, long max, long reserve, Semaphore overdraft) {

  /** The usual reserve is this part of a limit. */
  public static final int RESERVE_PART = 8;

  public static PoolSize ofBytes(HeapAccount account, long max, Semaphore overdraft) {
    return new PoolSize(account, max, max / RESERVE_PART, overdraft);
  }

  /** For things that are counted one by one, and not in the heap's budget. */
  public static PoolSize ofPlaces(long max, long reserve) {
    return new PoolSize(HeapAccount.unlimited(), max, reserve, new Semaphore(0));
  }
}
