package dev.kvorum.kvnode.http.connection;

import io.helidon.webserver.CloseConnectionException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Times how long a connection's thread waits for its client to send or to take bytes. The watcher
 * thread may give the client up during such a wait; an atomic decides between the two threads, so
 * that a request which has reached the store is never interrupted there.
 *
 * <p>The time limit covers all waits of a request together until {@link #ENOUGH_BYTES} have passed.
 * Otherwise a few clients that send large values byte by byte hold all the memory for them and keep
 * the others out.
 */
final class ClientStallTimer {

  /** After so many bytes the limit starts anew; small compared to the memory for large values. */
  static final int ENOUGH_BYTES = 256 << 10;

  /** A client is slow if it keeps its request waiting so long for {@link #ENOUGH_BYTES}. */
  private static final long SLOW_NANOS = Duration.ofMillis(500).toNanos();

  private static final long NONE = -1;
  private static final long GIVEN_UP = -2;

  private final LongSupplier clock;
  private final Supplier<WaitLimits> waitLimits;

  /** When the current wait expires, or one of the above. */
  private final AtomicLong deadline = new AtomicLong(NONE);

  /** The thread that waits for the client to take a piece of a response, if there is one. */
  private volatile @Nullable Thread writer;

  /** Whether the last wait was for a request; written before {@link #deadline}. */
  private boolean idle;

  /** The remainder of the limit, and the bytes since it started; for the connection's thread. */
  private long left;

  private long passedBytes;
  private long waitedNanos;

  /** Of all responses; for the connection's thread. */
  private long writtenBytes;

  /** The start of the current wait, less {@link #waitedNanos}; written before {@link #deadline}. */
  private long waitingSinceNanos;

  /**
   * How long a wait may last, above zero, in the clock's unit.
   *
   * @param idle for the first byte of a request
   * @param stalled for the rest of a request, or for the client to take the response
   */
  record WaitLimits(long idle, long stalled) {}

  /**
   * @param clock never negative; in any unit
   */
  ClientStallTimer(LongSupplier clock, Supplier<WaitLimits> waitLimits) {
    this.clock = clock;
    this.waitLimits = waitLimits;
    reset();
  }

  /** A new request begins: its waits get the full limit. */
  void reset() {
    left = waitLimits.get().stalled();
    passedBytes = 0;
    waitedNanos = 0;
  }

  /** The connection is idle until the client sends something. */
  void beginIdle() {
    idle = true;
    deadline.set(clock.getAsLong() + waitLimits.get().idle());
  }

  void begin() {
    begin(clock.getAsLong() + left);
  }

  /** As {@link #begin()}, for a piece of a response. */
  void beginWrite(int bytes) {
    writtenBytes += bytes;
    writer = Thread.currentThread();
    begin();
  }

  /**
   * Lets a write that waits try again. Linux reports room in a socket only when a third of its
   * buffer is free, which may be over a megabyte. A client that reads slowly but steadily would
   * therefore look stalled. A write that tries again fills any room.
   */
  void retryWrite() {
    LockSupport.unpark(writer);
  }

  long writtenBytes() {
    return writtenBytes;
  }

  private void begin(long until) {
    idle = false;
    waitingSinceNanos = System.nanoTime() - waitedNanos;
    deadline.set(until);
  }

  /**
   * The wait is over and so many bytes have passed; throws if the client was given up meanwhile.
   */
  void end(int bytes) {
    long until = endWait();
    passedBytes += bytes;
    if (idle || passedBytes >= ENOUGH_BYTES) {
      reset();
    } else {
      left = until - clock.getAsLong();
      waitedNanos = System.nanoTime() - waitingSinceNanos;
    }
  }

  /** The node itself lets the response wait. That makes the client slow, but never stalled. */
  void beginPause() {
    begin(Long.MAX_VALUE);
  }

  /** Throws if the client was given up meanwhile. */
  void endPause() {
    endWait();
    waitedNanos = System.nanoTime() - waitingSinceNanos;
  }

  private long endWait() {
    writer = null;
    long until = deadline.getAndSet(NONE);
    if (until == GIVEN_UP) {
      throw new CloseConnectionException("the client stalled for too long");
    }
    return until;
  }

  /** Returns true once, for a wait that has expired; the connection is then to be closed. */
  boolean giveUp() {
    long until = deadline.get();
    return until >= 0 && clock.getAsLong() >= until && deadline.compareAndSet(until, GIVEN_UP);
  }

  /** As {@link #giveUp}, for a request that waits for a slow client. */
  boolean giveUpIfSlow() {
    long until = deadline.get();
    return until >= 0
        && !idle
        && System.nanoTime() - waitingSinceNanos >= SLOW_NANOS
        && deadline.compareAndSet(until, GIVEN_UP);
  }

  /** Whether the wait that expired was for a new request. */
  boolean wasIdle() {
    return idle;
  }
}
