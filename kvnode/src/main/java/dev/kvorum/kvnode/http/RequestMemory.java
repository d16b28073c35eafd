package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.shard.replica.Clock;
import dev.kvorum.kvnode.watch.MemoryQueue;
import java.util.concurrent.Semaphore;

/**
 * Divides the heap's share for requests among the stages of requests. A request passes its stages
 * in one order, and a stage that is empty may use the overdraft: so no two requests wait for each
 * other.
 */
final class RequestMemory {
  /**
   * With it the largest batch fits on the smallest node. The budget leaves as much unused there.
   */
  private static final int OVERDRAFT_BYTES = 10 << 20;

  private final HeapAccount account;
  private final Semaphore overdraft = new Semaphore(OVERDRAFT_BYTES);

  RequestMemory(HeapBudget heap) {
    account = heap.account(HeapShare.REQUESTS);
  }

  /**
   * @param bytesMax of the values in this stage together
   * @param copies how often the heap holds each of them
   */
  ValueMemory stage(long bytesMax, int copies) {
    return new ValueMemory(
        new MemoryQueue(account, bytesMax * copies, overdraft, Clock.SYSTEM), copies);
  }

  HeapAccount account() {
    return account;
  }
}
