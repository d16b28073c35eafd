package dev.kvorum.client.call;

import dev.kvorum.client.http.Request;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets a put wait in the line of its key, or a read for a change. Only the first attempt waits. A
 * repeat just learns whether that one has taken the key. Thread-safe.
 */
public final class LineWait {
  private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);

  private final long sinceNanos;
  private final long nanos;
  private boolean isOver;
  private @Nullable Connection waiting;
  private long beganNanos;
  private long waitedNanos;

  /**
   * @param sinceNanos when the waiter began, which keeps its place from one request to the next
   * @param nanos how long this request waits
   */
  public LineWait(long sinceNanos, long nanos) {
    this.sinceNanos = sinceNanos;
    this.nanos = nanos;
  }

  public long nanos() {
    return nanos;
  }

  /** Closes the connection of an attempt that waits, so that the node takes it out of the line. */
  public synchronized void leave() {
    isOver = true;
    if (waiting != null) {
      waiting.http.abort();
      waiting = null;
    }
  }

  /** Returns how long the attempt over this connection waits; 0 for a repeat. */
  synchronized long beginAttempt(Connection connection) {
    if (isOver || nanos <= MILLI) {
      return 0;
    }
    isOver = true;
    waiting = connection;
    beganNanos = System.nanoTime();
    return nanos;
  }

  /** Ends an attempt that has waited. Returns false if its connection was closed. */
  synchronized boolean endAttempt() {
    waitedNanos = System.nanoTime() - beganNanos;
    boolean isOpen = waiting != null;
    waiting = null;
    return isOpen;
  }

  /** The part of the wait that the first attempt hasn't used, and that repeats don't get. */
  synchronized long unusedNanos() {
    return Math.max(0, nanos - waitedNanos);
  }

  Request addTo(Request request, long waitNanos) {
    Request waits = request.withParameter("wait=" + millis(waitNanos));
    return request.method().equals("PUT")
        ? waits.withParameter("waited=" + millis(System.nanoTime() - sinceNanos))
        : waits;
  }

  private static String millis(long nanos) {
    return Math.max(1, (nanos + MILLI - 1) / MILLI) + "ms";
  }
}
