package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.replica.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of the pages that scans are gathering. A page reserves it as it grows, so one
 * that waits for a shard holds only the rows that it has. One keyspace gets half of it at most. Any
 * thread.
 */
public final class ScanMemory {

  /** Stands for all keyspaces in the requests of other nodes. */
  static final String FORWARDED = "";

  /** For a page of the largest rows, while one answer after the other is merged into it. */
  static final int LARGEST_PAGE_BYTES = 6 << 20;

  /** So much counts as part of a request's connection. */
  private static final int FREE_BYTES = 4 << 10;

  private static final int STEP_BYTES = 32 << 10;

  /** Pages up to this size pass those that wait for memory. */
  private static final int SHORT_PAGE_BYTES = 256 << 10;

  private final MemoryQueue ofNode;
  private final long keyspaceBytesMax;
  private final Clock clock;
  private final Map<String, KeyspaceQueue> byKeyspace = new ConcurrentHashMap<>();

  /**
   * @param pages how many use it; without any it is removed
   */
  private record KeyspaceQueue(MemoryQueue queue, int pages) {}

  public ScanMemory(HeapBudget heap, Clock clock) {
    this.clock = clock;
    HeapAccount account = heap.account(HeapShare.REQUESTS);
    ofNode = new MemoryQueue(account, account.limitBytes() / 2, heap.requestOverdraft(), clock);
    keyspaceBytesMax = account.limitBytes() / 4;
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
          : Optional.of(new ScanResult.Refused(new Outcome.Busy()));
    }
  }

  /** For one page; the caller closes it. */
  Reservation open(String keyspace) {
    return new Reservation(keyspace);
  }

  private MemoryQueue enter(String keyspace) {
    return byKeyspace
        .compute(
            keyspace,
            (_, used) ->
                used == null
                    ? new KeyspaceQueue(MemoryQueue.uncounted(keyspaceBytesMax, clock), 1)
                    : new KeyspaceQueue(used.queue(), used.pages() + 1))
        .queue();
  }

  private void leave(String keyspace) {
    byKeyspace.computeIfPresent(
        keyspace,
        (_, used) -> used.pages() == 1 ? null : new KeyspaceQueue(used.queue(), used.pages() - 1));
  }

  /** The memory of one page. Several threads may add to it. */
  public final class Reservation implements AutoCloseable {

    private final String keyspace;
    private @Nullable MemoryQueue ofKeyspace;
    private long usedBytes;
    private long reservedBytes;
    private boolean isLargest;
    private boolean isShort;

    private Reservation(String keyspace) {
      this.keyspace = keyspace;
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
      MemoryQueue part = ofKeyspace();
      boolean mustQueue =
          usedBytes > SHORT_PAGE_BYTES && (part.hasWaiters() || ofNode.hasWaiters());
      return !mustQueue && reserve(bytes, queue -> queue.tryReserve(bytes));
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

    synchronized boolean isShort() {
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
      isLargest =
          reserve(LARGEST_PAGE_BYTES, queue -> queue.reserve(LARGEST_PAGE_BYTES, deadlineNanos));
      isShort = !isLargest;
      return isLargest;
    }

    private boolean reserve(long bytes, Predicate<MemoryQueue> reserveIn) {
      MemoryQueue part = ofKeyspace();
      if (!reserveIn.test(part)) {
        return false;
      }
      if (!reserveIn.test(ofNode)) {
        part.release(bytes);
        return false;
      }
      reservedBytes += bytes;
      return true;
    }

    private MemoryQueue ofKeyspace() {
      if (ofKeyspace == null) {
        ofKeyspace = enter(keyspace);
      }
      return ofKeyspace;
    }

    private void release() {
      if (reservedBytes > 0) {
        ofNode.release(reservedBytes);
        ofKeyspace().release(reservedBytes);
        reservedBytes = 0;
      }
    }

    @Override
    public synchronized void close() {
      isShort = true; // a late answer gets nothing
      release();
      if (ofKeyspace != null) {
        ofKeyspace = null;
        leave(keyspace);
      }
    }
  }
}
