package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Keeps the pages that this node reads for backups and snapshots within the heap's share for
 * requests. Thread-safe.
 */
final class PageReads {
  /** The heap for each byte of a page of tiny rows: their objects, and the encoded copies. */
  private static final int HEAP_PER_BYTE = 16;

  /** The heap for such a page also holds the copies of the largest row, which comes alone. */
  private static final int PAGE_BYTES_MIN = RowPage.BYTES_MAX / 4;

  /** A snapshot asks all its shards at once. */
  static final int WAITING_MAX = 1024;

  private final HeapAccount account;

  /** It never changes, so a page that is read again ends at the same key. */
  private final int pageBytesMax;

  private final long heapBytes;

  /** One page always fits: otherwise busy clients prevent all backups. */
  private final Semaphore overdraft = new Semaphore(1, true);

  PageReads(HeapBudget heap) {
    this(heap, 0);
  }

  /**
   * @param heapBytesMin for each page, where reading one needs more than its copies
   */
  PageReads(HeapBudget heap, long heapBytesMin) {
    account = heap.account(HeapShare.REQUESTS);
    pageBytesMax =
        Math.clamp(account.guaranteedBytes() / HEAP_PER_BYTE, PAGE_BYTES_MIN, RowPage.BYTES_MAX);
    heapBytes = Math.max(heapBytesMin, (long) pageBytesMax * HEAP_PER_BYTE);
  }

  /**
   * Reads a page and sends it, or sends a refusal. Without room it waits for other such reads.
   *
   * @param read gets the size that the page may have
   */
  void read(int askedBytes, IntFunction<CutReply> read, Consumer<CutReply> reply) {
    boolean hasRoom = account.tryReserve(heapBytes);
    if (!hasRoom) {
      if (overdraft.getQueueLength() >= WAITING_MAX) {
        reply.accept(
            new CutReply.Failed(
                "its node's memory for requests is used up; run one backup at a time, or give the node more memory"));
        return;
      }
      overdraft.acquireUninterruptibly();
      account.add(heapBytes);
    }
    try {
      reply.accept(read.apply(Math.min(askedBytes, pageBytesMax)));
    } finally {
      account.release(heapBytes);
      if (!hasRoom) {
        overdraft.release();
      }
    }
  }
}
