package dev.kvorum.kvnode.http.connection;

import java.util.OptionalLong;

/**
 * Estimates how long a connection may have waited in the kernel's queue. While a port is full,
 * nothing is accepted, so a connection from before a pause may be taken long after it (safety rule
 * A31). Thread-safe.
 */
public final class AcceptQueue {

  /** The length that the kernel is asked for. Linux lets one more connection wait. */
  public static final int LENGTH = 1024;

  /** No connection that still waits has come before this time; empty if none has to wait. */
  private OptionalLong oldestNanos = OptionalLong.empty();

  /** Whether the port has been full since the last check. */
  private boolean wasFull;

  private long countedSinceNanos;
  private int counted;

  /** Returns the earliest time at which the connection that is accepted now may have come. */
  synchronized long accept(long now) {
    long arrivalNanos = oldestNanos.orElse(now);
    // The queue of a port that stays full is still emptied, in the order of arrival.
    if (oldestNanos.isPresent() && ++counted > LENGTH) {
      countFrom(now, countedSinceNanos);
    }
    return arrivalNanos;
  }

  /** The port has no place left. */
  synchronized void filled(long now) {
    wasFull = true;
    if (oldestNanos.isEmpty()) {
      countFrom(now, now);
    }
  }

  /** The port has a free place. Called at intervals in which it can accept all that waits. */
  synchronized void hasRoom() {
    if (!wasFull) {
      oldestNanos = OptionalLong.empty();
    }
    wasFull = false;
  }

  private void countFrom(long now, long oldest) {
    oldestNanos = OptionalLong.of(oldest);
    countedSinceNanos = now;
    counted = 0;
  }
}
