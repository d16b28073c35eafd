package dev.kvorum.kvnode.heap;

import java.util.concurrent.atomic.AtomicLong;

/** The reservations of one {@link HeapShare}. Thread-safe; no method waits for memory. */
public final class HeapAccount {
  private final long guaranteedBytes;
  private final long limitBytes;

  /** What this share leaves in the pool. */
  private final long floorBytes;

  /**
   * What all shares may still borrow; negative after {@link #add}. Also the lock of all changes.
   */
  private final AtomicLong pool;

  private volatile long usedBytes;

  HeapAccount(long guaranteedBytes, long limitBytes, long floorBytes, AtomicLong pool) {
    this.floorBytes = floorBytes;
    this.guaranteedBytes = guaranteedBytes;
    this.limitBytes = limitBytes;
    this.pool = pool;
  }

  /** An account outside any budget. */
  public static HeapAccount unlimited() {
    return new HeapAccount(Long.MAX_VALUE, Long.MAX_VALUE, 0, new AtomicLong());
  }

  /** Reserves the bytes if they are free; the caller then gives them back by {@link #release}. */
  public boolean tryReserve(long bytes) {
    synchronized (pool) {
      if (bytes > freeBytes()) {
        return false;
      }
      add(bytes);
      return true;
    }
  }

  /**
   * Counts memory that can't be refused, as that of a committed entry, even beyond the limit.
   * Negative bytes are given back.
   */
  public void add(long bytes) {
    if (bytes == 0) {
      return;
    }
    synchronized (pool) {
      long borrowedBefore = borrowedBytes();
      usedBytes += bytes;
      pool.addAndGet(borrowedBefore - borrowedBytes());
    }
  }

  public void release(long bytes) {
    add(-bytes);
  }

  /** The most that a reservation would get now. */
  public long freeBytes() {
    return freeBytesWith(0);
  }

  /** As {@link #freeBytes}, after other shares have returned borrowed bytes. */
  long freeBytesWith(long returnedBytes) {
    long used = usedBytes;
    long available =
        Math.max(0, guaranteedBytes - used) + Math.max(0, pool.get() + returnedBytes - floorBytes);
    return Math.clamp(limitBytes - used, 0, available);
  }

  public long usedBytes() {
    return usedBytes;
  }

  /** What this share gets whatever the others use. */
  public long guaranteedBytes() {
    return guaranteedBytes;
  }

  /** What this share gets if the others use little. */
  public long limitBytes() {
    return limitBytes;
  }

  long borrowedBytes() {
    return Math.max(0, usedBytes - guaranteedBytes);
  }
}
