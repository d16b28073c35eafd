package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.shard.replica.Clock;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

/**
 * Reserves heap for one kind of work, first come, first served. Several queues use one share, and
 * each has a limit, so that none keeps the others out. Any thread.
 *
 * <p>A queue that holds next to nothing may exceed the share by an overdraft. Otherwise the largest
 * request never fits on a small node, and work waits for memory that its own earlier stage holds.
 */
public final class MemoryQueue {
  /** Other users of the budget don't say when they release memory, so the first in line looks. */
  private static final long POLL_NANOS = Duration.ofMillis(10).toNanos();

  /** A queue that holds no more may always use the overdraft. */
  public static final int LITTLE_BYTES = 512 << 10;

  private final HeapAccount account;
  private final long bytesMax;
  private final Semaphore overdraft;
  private final Clock clock;
  private final SequencedSet<Turn> waiting = new LinkedHashSet<>();
  private long usedBytes;
  private int overdrawnBytes;

  /**
   * @param bytesMax for all reservations together; a single one may be larger
   * @param overdraft a permit for each byte; queues may share it
   */
  public MemoryQueue(HeapAccount account, long bytesMax, Semaphore overdraft, Clock clock) {
    this.account = account;
    this.bytesMax = bytesMax;
    this.overdraft = overdraft;
    this.clock = clock;
  }

  /** A further limit for memory that another queue counts. */
  public static MemoryQueue uncounted(long bytesMax, Clock clock) {
    return new MemoryQueue(HeapAccount.unlimited(), bytesMax, new Semaphore(0), clock);
  }

  public synchronized boolean hasWaiters() {
    return !waiting.isEmpty();
  }

  /** Reserves the bytes if there is room now, ahead of those who wait. */
  public synchronized boolean tryReserve(long bytes) {
    if (usedBytes > 0 && usedBytes + bytes > bytesMax) {
      return false;
    }
    if (!account.tryReserve(bytes) && !tryOverdraw(bytes)) {
      return false;
    }
    usedBytes += bytes;
    return true;
  }

  private boolean tryOverdraw(long bytes) {
    int missing = Math.clamp(bytes - account.freeBytes(), 0, Integer.MAX_VALUE);
    if (usedBytes > Math.max(bytes / 4, LITTLE_BYTES) || !overdraft.tryAcquire(missing)) {
      return false;
    }
    overdrawnBytes += missing;
    account.add(bytes);
    return true;
  }

  /** Waits in line for the bytes; false if the time has passed or the thread is interrupted. */
  public boolean reserve(long bytes, long untilNanos) {
    Turn turn = enqueue(bytes);
    if (turn.await(untilNanos)) {
      return true;
    }
    turn.close();
    return false;
  }

  public synchronized void release(long bytes) {
    int repaid = (int) Math.min(overdrawnBytes, bytes);
    overdrawnBytes -= repaid;
    overdraft.release(repaid);
    usedBytes -= bytes;
    account.release(bytes);
    grant();
  }

  /** A place in line for the current thread, which may do other things while it waits. */
  public synchronized Turn enqueue(long bytes) {
    var turn = new Turn(bytes);
    waiting.add(turn);
    return turn;
  }

  private void grant() {
    while (!waiting.isEmpty()) {
      Turn first = waiting.getFirst();
      first.isGranted = tryReserve(first.bytes);
      if (!first.thread.equals(Thread.currentThread())) {
        LockSupport.unpark(first.thread); // to go on, or to poll
      }
      if (!first.isGranted) {
        return;
      }
      waiting.removeFirst();
    }
  }

  /** A place in line, and then the reservation. */
  public final class Turn implements AutoCloseable {
    private final Thread thread = Thread.currentThread();
    private long bytes;
    private boolean isGranted;

    private Turn(long bytes) {
      this.bytes = bytes;
    }

    /** Whether the bytes are reserved by then; if not, it keeps its place. */
    public boolean await(long untilNanos) {
      while (true) {
        long nanos = untilNanos - clock.nanos();
        synchronized (MemoryQueue.this) {
          grant();
          if (isGranted || nanos <= 0 || thread.isInterrupted()) {
            return isGranted;
          }
          if (waiting.getFirst().equals(this)) {
            nanos = Math.min(nanos, POLL_NANOS);
          }
        }
        clock.parkNanos(this, nanos);
      }
    }

    /** Gives back what a granted turn has beyond these bytes. */
    public void shrinkTo(long kept) {
      long excess = Math.max(0, bytes - kept);
      bytes -= excess;
      release(excess);
    }

    @Override
    public void close() {
      synchronized (MemoryQueue.this) {
        waiting.remove(this);
        release(isGranted ? bytes : 0);
      }
    }
  }
}
