package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.engine.MemoryShare;
import dev.kvorum.kvnode.engine.leveldb.LevelDbTables;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

/**
 * Divides {@link HeapShare#ENGINE_BUFFERS}, in sixteenths of its guaranteed part. Write buffers,
 * key filters and LevelDB's open files also borrow, and give back when little is left to borrow.
 */
final class EngineMemory {

  private static final long ROW_CACHE_BYTES_MAX = 16 << 20;

  private static final long JOINED_BATCHES_BYTES_MAX = 4 << 20;
  private static final long KEY_FILTERS_BYTES_MAX = 32 << 20;
  private static final int ROW_PARTS = 8;
  private static final int GAP_PARTS = 1;
  private static final int BLOCK_PARTS = 1;
  private static final int MEMTABLE_PARTS = 1;
  private static final int OPEN_FILE_PARTS = 2;
  private static final int WRITE_BUFFER_PARTS = 3;

  /**
   * The limit of each borrower. The rest of the share is for LevelDB's copy of a running commit.
   */
  private static final int BORROWER_PARTS_MAX = 16;

  /** Borrowers leave this much to the other shares. */
  private static final int SPARE_PARTS = 8;

  private final HeapAccount account;
  private final long partBytes;
  private final MemoryShare writeBuffers;
  private final MemoryShare keyFilters;
  private final AtomicInteger bufferedStores = new AtomicInteger();

  EngineMemory(HeapBudget heap, long writeBufferBytes) {
    account = heap.account(HeapShare.ENGINE_BUFFERS);
    partBytes = account.guaranteedBytes() / 16;
    writeBuffers = borrowing(WRITE_BUFFER_PARTS, writeBufferBytes);
    keyFilters = borrowing(0, KEY_FILTERS_BYTES_MAX).remainder();
  }

  /** For the row cache of one replica. */
  MemoryShare rows(IntSupplier replicas) {
    return divided(fixed(Math.min(ROW_CACHE_BYTES_MAX, ROW_PARTS * partBytes)), replicas);
  }

  /** For the gaps of one replica. */
  MemoryShare gaps(IntSupplier replicas) {
    return divided(fixed(GAP_PARTS * partBytes), replicas);
  }

  /** For the write buffers of one more store. */
  MemoryShare addBufferedStore() {
    bufferedStores.incrementAndGet();
    return divided(writeBuffers, bufferedStores::get);
  }

  /** RocksDB does without it when the heap is short. */
  MemoryShare joinedBatches() {
    return borrowing(0, JOINED_BATCHES_BYTES_MAX);
  }

  /** For the key filters of all replicas, which do without them when the heap is short. */
  MemoryShare keyFilters() {
    return keyFilters;
  }

  LevelDbTables.Memory levelDb() {
    long openFilesBytesMax = BORROWER_PARTS_MAX * partBytes;
    return new LevelDbTables.Memory(
        fixed(BLOCK_PARTS * partBytes),
        fixed(MEMTABLE_PARTS * partBytes),
        borrowing(OPEN_FILE_PARTS, openFilesBytesMax),
        openFilesBytesMax);
  }

  private MemoryShare fixed(long bytes) {
    return new MemoryShare(() -> bytes, account::add);
  }

  private MemoryShare borrowing(int guaranteedParts, long bytesMax) {
    long most = Math.min(bytesMax, BORROWER_PARTS_MAX * partBytes);
    long least = Math.min(most, guaranteedParts * partBytes);
    var used = new AtomicLong();
    return new MemoryShare(
        () -> Math.clamp(used.get() + borrowableBytes() - SPARE_PARTS * partBytes, least, most),
        bytes -> {
          used.addAndGet(bytes);
          account.add(bytes);
        });
  }

  private long borrowableBytes() {
    return account.freeBytes() - Math.max(0, account.guaranteedBytes() - account.usedBytes());
  }

  private static MemoryShare divided(MemoryShare all, IntSupplier users) {
    return new MemoryShare(() -> all.limitBytes() / users.getAsInt(), all::add);
  }
}
