package dev.kvorum.kvnode.admission;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.fair.FairPool;
import dev.kvorum.kvnode.fair.PoolSize;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import java.util.concurrent.Semaphore;

/**
 * Divides the heap's share for requests among the phases of requests: body, lines, response. A
 * request passes its phases in one order, and a phase that is empty may use the overdraft: so no
 * two requests wait for each other.
 */
public final class RequestMemory {
  private static final int ADMIN_OVERDRAFT_BYTES = 2 << 20;

  private final HeapBudget heap;
  private final HeapAccount account;
  private final Semaphore overdraft;

  /** For admin requests. */
  public RequestMemory(HeapBudget heap) {
    this(heap, new Semaphore(ADMIN_OVERDRAFT_BYTES));
  }

  private RequestMemory(HeapBudget heap, Semaphore overdraft) {
    this.heap = heap;
    account = heap.account(HeapShare.REQUESTS);
    this.overdraft = overdraft;
  }

  /** A node has one, for all client ports. */
  public static RequestMemory ofClients(HeapBudget heap) {
    return new RequestMemory(heap, heap.requestOverdraft());
  }

  /**
   * @param name of the pool, as in {@link HeapBudget#ledger}
   * @param bytesMax of the values in this phase together
   * @param copies how often the heap holds each of them
   */
  public ValueMemory phase(String name, long bytesMax, int copies) {
    var size =
        new PoolSize(account, bytesMax * copies, bytesMax / PoolSize.RESERVE_PART, overdraft);
    return new ValueMemory(pool(name, size), copies);
  }

  /** A phase of admin requests. */
  public ValueMemory phase(long bytesMax, int copies) {
    return phase("admin-bytes", bytesMax, copies);
  }

  public FairPool pool(String name, PoolSize size) {
    return new FairPool(heap.ledger(name), size, Clock.SYSTEM);
  }

  public HeapAccount account() {
    return account;
  }
}
