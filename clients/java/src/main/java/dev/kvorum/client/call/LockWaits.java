package dev.kvorum.client.call;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The places of the calls that wait at a node for locked keys. They amount to a quarter of the
 * connections, so that a key that stays locked can't stop all other calls. Thread-safe.
 */
final class LockWaits {
  /** Each queued call keeps a thread and perhaps a writer. */
  private static final int QUEUED_MAX = 1024;

  private final int placesMax;
  private final Semaphore places;
  private final AtomicInteger queued = new AtomicInteger();

  LockWaits(int connectionsMax) {
    placesMax = Math.max(1, connectionsMax / 4);
    places = new Semaphore(placesMax, true);
  }

  /** Takes a place if one is free and no other call is queued for it. */
  boolean tryEnter() throws InterruptedException {
    return places.tryAcquire(0, TimeUnit.NANOSECONDS);
  }

  /** Returns false if no place becomes free in time, or if the queue is full. */
  boolean enterBefore(long untilNanos) throws InterruptedException {
    try {
      return queued.incrementAndGet() <= QUEUED_MAX
          && places.tryAcquire(untilNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } finally {
      queued.decrementAndGet();
    }
  }

  void leave() {
    places.release();
  }

  int placesTaken() {
    return placesMax - places.availablePermits();
  }

  int queued() {
    return queued.get();
  }
}
