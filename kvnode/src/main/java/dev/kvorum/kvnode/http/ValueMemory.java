package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.watch.PageMemory;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits the memory of large values, for request bodies or for responses. Small values are free and
 * never wait: all that can be in flight take little memory together. Any thread.
 */
final class ValueMemory implements PageMemory {

  /** With the maximum of two thousand requests in flight, small values take 8 MiB. */
  static final int SMALL_BYTES_MAX = 4 << 10;

  /**
   * How long a request waits for memory. A client that is refused at once resends the whole body at
   * once, and discarding it takes time from other requests.
   */
  private static final Duration WAIT_MAX = Duration.ofSeconds(2);

  private final int bytesMax;
  private final Semaphore free;

  /**
   * @param bytesMax for all values together; a single value of any size is admitted
   */
  ValueMemory(int bytesMax) {
    this.bytesMax = bytesMax;
    free = new Semaphore(bytesMax, true);
  }

  /** Whether there is room now; another request may still take it first. */
  boolean hasRoom(int bytes) {
    return bytes <= SMALL_BYTES_MAX || free.availablePermits() >= counted(bytes);
  }

  /** Reserves memory if there is room now; the caller then gives it back. */
  @Override
  public boolean tryReserve(int bytes) {
    return bytes <= SMALL_BYTES_MAX || free.tryAcquire(counted(bytes));
  }

  /**
   * As {@link #tryReserve}, but waits a little, first come, first served. The caller must hold none
   * yet.
   */
  boolean reserve(int bytes, long deadlineNanos) {
    try {
      long waitNanos = Math.min(WAIT_MAX.toNanos(), deadlineNanos - System.nanoTime());
      return bytes <= SMALL_BYTES_MAX
          || free.tryAcquire(counted(bytes), waitNanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the connection is cut off
      return false;
    }
  }

  @Override
  public void release(int bytes) {
    if (bytes > SMALL_BYTES_MAX) {
      free.release(counted(bytes));
    }
  }

  /** Gives back the excess of a value that turned out to be smaller, but may still be large. */
  void releaseExcess(int kept, int bytes) {
    free.release(counted(bytes) - counted(kept));
  }

  private int counted(int bytes) {
    return Math.min(bytes, bytesMax);
  }
}
