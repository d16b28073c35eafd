package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.fair.FairPool;
import dev.kvorum.kvnode.fair.PoolSize;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/**
 * Limits the memory of the pages that scans are gathering. A page reserves it as it grows, so one
 * that waits for a shard holds only the rows that it has. Any thread.
 */
public final class ScanMemory {

  /** For a page of the largest rows, while one answer after the other is merged into it. */
  static final int LARGEST_PAGE_BYTES = 6 << 20;

  /** So much counts as part of a request's connection. */
  private static final int FREE_BYTES = 4 << 10;

  private static final int STEP_BYTES = 32 << 10;

  /** Pages up to this size pass those that wait for memory. */
  private static final int SHORT_PAGE_BYTES = 256 << 10;

  /** The stack of a thread that waits for an engine or for another node. */
  private static final int THREAD_BYTES = 8 << 10;

  private static final int THREADS_MIN = 64;

  private final FairPool pool;
  private final Semaphore threads;

  public ScanMemory(HeapBudget heap, Clock clock) {
    HeapAccount account = heap.account(HeapShare.REQUESTS);
    threads =
        new Semaphore(
            Math.clamp(account.limitBytes() / 16 / THREAD_BYTES, THREADS_MIN, Integer.MAX_VALUE));
    pool =
        new FairPool(
            heap.ledger("scan-bytes"),
            PoolSize.ofBytes(account, account.limitBytes() / 2, heap.requestOverdraft()),
            clock);
  }

  /**
   * Gathers a page with the memory that is free now. If that runs short, it waits for the memory of
   * the largest page, and gathers it again.
   *
   * @param gather returns empty for no page
   */
  public Optional<ScanResult> gather(
      String keyspace, long deadlineNanos, Function<Reservation, Optional<ScanResult>> gather) {
    try (var memory = open(keyspace)) {
      Optional<ScanResult> page = gather.apply(memory).filter(_ -> !memory.isShort());
      if (!memory.isShort()) {
        return page;
      }
      return memory.awaitLargestPage(deadlineNanos)
          ? gather.apply(memory)
          : Optional.of(new ScanResult.Refused(new Outcome.Busy(Limit.SCAN_MEMORY)));
    }
  }

  /** For one page; the caller closes it. */
  Reservation open(String keyspace) {
    return new Reservation(Requester.current().in(keyspace));
  }

  /** The memory of one page. Several threads may add to it. */
  public final class Reservation implements AutoCloseable {

    private final Requester requester;
    private long usedBytes;
    private long reservedBytes;
    private int threadCount;
    private boolean isLargest;
    private volatile boolean isShort;

    private Reservation(Requester requester) {
      this.requester = requester;
    }

    /** Counts rows, without waiting; false once there has been no room for some. */
    public synchronized boolean add(int bytes) {
      usedBytes += bytes;
      long missing = usedBytes - FREE_BYTES - reservedBytes;
      if (missing > 0 && !isLargest && !isShort) {
        isShort = !tryReserve(Math.max(missing, STEP_BYTES));
      }
      return !isShort;
    }

    private boolean tryReserve(long bytes) {
      boolean mustQueue = usedBytes > SHORT_PAGE_BYTES && pool.hasWaiters();
      if (mustQueue || !pool.tryReserve(requester, bytes)) {
        return false;
      }
      reservedBytes += bytes;
      return true;
    }

    /** Whether the page may have so many threads at a time. Otherwise it uses one. */
    synchronized boolean tryUseThreads(int count) {
      if (isLargest) {
        return false;
      }
      if (count > Math.max(1, threadCount)) {
        if (!threads.tryAcquire(count - threadCount)) {
          return false;
        }
        threadCount = count;
      }
      return true;
    }

    synchronized long usedBytes() {
      return usedBytes;
    }

    /** The rows after so many bytes are dropped. Without any rows, all memory is given back. */
    synchronized void dropTo(long bytes) {
      usedBytes = bytes;
      if (bytes == 0 && !isLargest) {
        release();
      }
    }

    /** Whether it has large rows for which there was no room. */
    synchronized boolean lacksMuch() {
      return isShort && usedBytes - reservedBytes > SHORT_PAGE_BYTES;
    }

    boolean isShort() {
      return isShort;
    }

    synchronized boolean isForLargestPage() {
      return isLargest;
    }

    /**
     * Gives back what it has, and waits in line for the memory of the largest page; false if the
     * time has passed. Nobody may add meanwhile.
     */
    boolean awaitLargestPage(long deadlineNanos) {
      release();
      isLargest = pool.reserve(requester, LARGEST_PAGE_BYTES, deadlineNanos);
      reservedBytes = isLargest ? LARGEST_PAGE_BYTES : 0;
      isShort = !isLargest;
      return isLargest;
    }

    private void release() {
      if (threadCount > 0) {
        threads.release(threadCount);
        threadCount = 0;
      }
      if (reservedBytes > 0) {
        pool.release(requester, reservedBytes);
        reservedBytes = 0;
      }
    }

    @Override
    public synchronized void close() {
      isShort = true; // a late answer gets nothing
      release();
    }
  }
}
