package dev.kvorum.kvnode.engine.leveldb;

import dev.kvorum.kvnode.engine.MemoryShare;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The heap for the library's own memtables, of all databases together. Thread-safe. */
final class MemtableBudget {

  /** The library's default. */
  private static final int MEMTABLE_BYTES_MAX = 4 << 20;

  /** A node of the skip list, the internal key, two slices and the headers of two arrays. */
  private static final int ENTRY_OVERHEAD_BYTES = 160;

  private final MemoryShare memory;
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicInteger memtables = new AtomicInteger();

  MemtableBudget(MemoryShare memory) {
    this.memory = memory;
  }

  static long entryBytes(int keyAndValueBytes) {
    return (long) ENTRY_OVERHEAD_BYTES + keyAndValueBytes;
  }

  int memtableBytesMax() {
    return (int) Math.min(MEMTABLE_BYTES_MAX, memory.limitBytes());
  }

  void resize(long bytesBefore, long bytesAfter) {
    memtables.addAndGet(Long.signum(bytesAfter) - Long.signum(bytesBefore));
    bytes.addAndGet(bytesAfter - bytesBefore);
    memory.add(bytesAfter - bytesBefore);
  }

  /** Whether a memtable that has just grown to this size may stay on the heap. */
  boolean allows(long memtableBytes) {
    return memtableBytes <= memtableBytesMax()
        && Math.max(bytes.get(), memtableBytes * memtables.get()) <= memory.limitBytes();
  }
}
