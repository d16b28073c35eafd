package dev.kvorum.kvnode.watch;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.fair.FairPool;
import dev.kvorum.kvnode.fair.PoolSize;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;

/**
 * What the parts of watches cost, and where they wait for it.
 *
 * @param watches for what each watch takes as long as it lasts
 * @param ownPages for watches that read for themselves; a slow client may hold its page for long
 * @param sharedPages for shared readers, which so never wait for a client
 * @param queuedPages for encoded pages until all their clients have them
 * @param cursorChecks for watches that ask whether the history still has their cursor
 */
record WatchMemory(
    HeapAccount account,
    FairPool watches,
    FairPool ownPages,
    FairPool sharedPages,
    FairPool queuedPages,
    FairPool cursorChecks) {
  /** What a watch adds to its connection: the request, the response and a deeper stack. */
  static final int WATCH_BYTES = 10 << 10;

  /** Of a cursor, for each shard. */
  static final int POSITION_BYTES = 72;

  /** A thread that waits for a shard, and a small page. */
  static final int READER_BYTES = 24 << 10;

  /** Keys and values at which a page is cut off. */
  static final StepSize PAGE_BYTES_MAX = new StepSize("bytes of a page of changes", 64 << 10, 32);

  /** The same for the list of existing keys. */
  static final StepSize LIST_BYTES_MAX = new StepSize("bytes of a page of a list", 256 << 10, 32);

  /** A page while it is read: it may end with the largest value, which is copied twice. */
  static final int READ_BYTES = 3 << 20;

  /** Of the objects of one change. */
  private static final int CHANGE_BYTES = 100;

  private static final int CURSOR_CHECKS_MAX = 32;

  /** Keeps the requests to other nodes few, however large the heap is. */
  private static final int READS_MAX = 64;

  static WatchMemory of(HeapBudget heap, Clock clock) {
    HeapAccount account = heap.account(HeapShare.WATCHES);
    // At least one read, and almost as much for pages that slow clients hold.
    long bytes =
        Math.clamp(account.limitBytes() / 2, 2L * READ_BYTES - 1, (long) READS_MAX * READ_BYTES);
    BiFunction<Long, Integer, FairPool> pool =
        (max, overdraft) ->
            new FairPool(
                heap.ledger("watch-bytes"),
                PoolSize.ofBytes(account, max, new Semaphore(overdraft)),
                clock);
    return new WatchMemory(
        account,
        pool.apply(account.limitBytes(), 0),
        pool.apply(bytes, READ_BYTES),
        pool.apply(bytes / 2, READ_BYTES),
        pool.apply(account.limitBytes(), FairPool.LITTLE_BYTES),
        pool.apply((long) CURSOR_CHECKS_MAX * READER_BYTES, READER_BYTES));
  }

  static long bytesOf(List<KeyChange> changes) {
    return changes.stream().mapToLong(change -> change.bytes() + CHANGE_BYTES).sum();
  }
}
