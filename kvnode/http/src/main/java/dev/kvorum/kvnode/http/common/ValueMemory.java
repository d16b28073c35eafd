package dev.kvorum.kvnode.http.common;

import dev.kvorum.kvnode.shard.route.MemoryQueue;
import java.time.Duration;

/**
 * Limits the memory of large values, in one stage of requests. Small values never wait: they count
 * as part of their connection. Any thread.
 */
public final class ValueMemory {

  public static final int SMALL_BYTES_MAX = 4 << 10;

  /**
   * How long a request waits for memory. A client that is refused at once resends the whole body at
   * once, and discarding it takes time from other requests.
   */
  private static final Duration WAIT_MAX = Duration.ofSeconds(2);

  private final MemoryQueue queue;
  private final long copies;

  ValueMemory(MemoryQueue queue, int copies) {
    this.queue = queue;
    this.copies = copies;
  }

  /** Whether there is room now; another request may still take it first. */
  public boolean hasRoom(int bytes) {
    boolean hasRoom = tryReserve(bytes);
    if (hasRoom) {
      release(bytes);
    }
    return hasRoom;
  }

  /** Reserves memory if there is room now; the caller then gives it back. */
  public boolean tryReserve(int bytes) {
    return bytes <= SMALL_BYTES_MAX || queue.tryReserve(counted(bytes));
  }

  /**
   * As {@link #tryReserve}, but waits a little, first come, first served. The caller must hold none
   * yet.
   */
  public boolean reserve(int bytes, long deadlineNanos) {
    if (bytes <= SMALL_BYTES_MAX) {
      return true;
    }
    long now = System.nanoTime();
    return reserveUntil(bytes, now + Math.min(WAIT_MAX.toNanos(), deadlineNanos - now));
  }

  /** As {@link #reserve}, for a large amount and however long that takes. */
  public boolean reserveUntil(int bytes, long deadlineNanos) {
    return queue.reserve(counted(bytes), deadlineNanos);
  }

  public void release(int bytes) {
    releaseExcess(0, bytes);
  }

  /** Gives back the excess of a value that turned out to be smaller. */
  public void releaseExcess(int kept, int bytes) {
    if (bytes > SMALL_BYTES_MAX) {
      queue.release(counted(bytes) - counted(kept));
    }
  }

  private long counted(int bytes) {
    return bytes <= SMALL_BYTES_MAX ? 0 : bytes * copies;
  }
}
