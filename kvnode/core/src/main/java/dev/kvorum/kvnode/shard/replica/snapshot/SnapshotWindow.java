package dev.kvorum.kvnode.shard.replica.snapshot;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The chunks of one snapshot that are in flight. A distant peer gets more, as long as they don't
 * queue up on the way: heartbeats and appends would wait in the same queues.
 */
final class SnapshotWindow {
  /** With so many, one is read, one travels and one is written at the same time. */
  private static final int NEARBY_CHUNKS = 4;

  /** Each further chunk needs so much round trip, which is enough for about 200 MB/s. */
  private static final long NANOS_PER_CHUNK = 1_250_000;

  private static final int CHUNKS_MAX = 32;

  /** A reply may be later than the fastest one by half a round trip, within these bounds. */
  private static final long QUEUED_NANOS_MIN = 10_000_000;

  private static final long QUEUED_NANOS_MAX = 25_000_000;

  /** After a loss, so many chunks must arrive for each further one in flight. */
  private static final int ARRIVALS_PER_CHUNK = 16;

  private record Sent(long end, long atNanos) {}

  private final AtomicInteger spareChunks;
  private final Deque<Sent> inFlight = new ArrayDeque<>();
  private int size = 1;
  private double sizeMax = CHUNKS_MAX;
  private long fastestNanos = Long.MAX_VALUE;

  /**
   * @param spareChunks how many more the whole node may have in flight; a window's first is free
   */
  SnapshotWindow(AtomicInteger spareChunks) {
    this.spareChunks = spareChunks;
  }

  private boolean isEmpty() {
    return inFlight.isEmpty();
  }

  boolean hasRoom() {
    return isEmpty() || inFlight.size() < size && spareChunks.get() > 0;
  }

  /** A chunk has left that ends at this offset. */
  void sent(long end, long nowNanos) {
    if (!isEmpty()) {
      spareChunks.decrementAndGet();
    }
    inFlight.addLast(new Sent(end, nowNanos));
  }

  /** The peer has everything before an offset. */
  void arrived(long offset, long roundTripNanos, long nowNanos) {
    while (!isEmpty() && inFlight.getFirst().end() <= offset) {
      resize(nowNanos - removeFirst().atNanos(), roundTripNanos);
    }
  }

  /** Forgets the chunks in flight, which are lost or no longer needed. */
  void clear() {
    if (inFlight.size() > 1) {
      sizeMax = inFlight.size() / 2.0;
    }
    size = 1;
    while (!isEmpty()) {
      removeFirst();
    }
  }

  private void resize(long tookNanos, long roundTripNanos) {
    fastestNanos = Math.min(fastestNanos, tookNanos);
    sizeMax = Math.min(CHUNKS_MAX, sizeMax + 1.0 / ARRIVALS_PER_CHUNK);
    boolean hasQueued =
        tookNanos - fastestNanos
            > Math.clamp(roundTripNanos / 2, QUEUED_NANOS_MIN, QUEUED_NANOS_MAX);
    int limit = (int) Math.min((long) sizeMax, NEARBY_CHUNKS + roundTripNanos / NANOS_PER_CHUNK);
    size = Math.clamp(hasQueued ? size - 1 : size + 1, 1, limit);
  }

  private Sent removeFirst() {
    if (inFlight.size() > 1) {
      spareChunks.incrementAndGet();
    }
    return inFlight.removeFirst();
  }
}
