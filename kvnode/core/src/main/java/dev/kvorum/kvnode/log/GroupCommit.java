package dev.kvorum.kvnode.log;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * One duty cycle of the writer: copies some live records forward, writes waiting requests as one
 * batch, forces once for both, acknowledges the requests, and drops and allocates segments.
 */
final class GroupCommit {

  private static final long ROOM_RETRY_NANOS = 200_000_000;

  private final Segments segments;
  private final WalOptions options;
  private final WalListener listener;
  private final RecordBuffer buffer;
  private final BatchBuilder batchBuilder;
  private final CopyForward copyForward;

  private final Deque<WalRequest> waiting = new ArrayDeque<>();
  private final List<WalRequest> batch = new ArrayList<>();
  private long unforcedSinceNanos;
  private volatile long forces;
  private volatile boolean waitsForRoom;
  private long retryAtNanos;

  GroupCommit(
      Segments segments, ReplicaLogs replicaLogs, WalOptions options, WalListener listener) {
    this.segments = segments;
    this.options = options;
    this.listener = listener;
    buffer = new RecordBuffer(Math.min(options.batchBytesMax(), options.segmentBytes()));
    batchBuilder = new BatchBuilder(replicaLogs, buffer);
    copyForward = new CopyForward(segments, replicaLogs, buffer, options.copyBytesPerCycle());
  }

  /**
   * Returns the amount of work; 0 if there is nothing to do until the next append or the time of
   * the next force.
   */
  int run(WalQueue<WalRequest> walQueue, long nowNanos) throws IOException {
    walQueue.drainTo(waiting);
    if (waitsForRoom && nowNanos - retryAtNanos < 0) {
      return 0;
    }
    boolean wasDirty = segments.active().dirty();
    int copied = copyForward.step();
    waitsForRoom = !writeBatch();
    retryAtNanos = nowNanos + ROOM_RETRY_NANOS;
    if (!wasDirty) {
      unforcedSinceNanos = nowNanos;
    }
    if (copied > 0 || batch.stream().anyMatch(this::forced) || due(nowNanos)) {
      force();
    }
    int written = batch.size();
    acknowledge();
    int turned = (segments.reclaim() ? 1 : 0) + (segments.prepare() ? 1 : 0);
    turned += segments.rollIfObsolete() ? 1 : 0;
    return copied + written + waiting.size() + turned;
  }

  /** Whether the last batch found no room on the disk. Any thread. */
  boolean waitsForRoom() {
    return waitsForRoom;
  }

  /** Whether requests are left that didn't fit into the batch. */
  boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  /**
   * Nanoseconds until the interval requires a force, or a batch looks for room again; 0 if none is
   * due.
   */
  long nanosToForce(long nowNanos) {
    if (waitsForRoom) {
      return Math.max(1, retryAtNanos - nowNanos);
    }
    return switch (options.sync()) {
      case SyncPolicy.Always _, SyncPolicy.Never _ -> 0;
      case SyncPolicy.Interval(var interval) ->
          segments.active().dirty()
              ? Math.max(1, unforcedSinceNanos + interval.toNanos() - nowNanos)
              : 0;
    };
  }

  /**
   * Forces all writes and adds a mark for them, so that recovery can tell damage of any record from
   * a torn end.
   */
  void seal() throws IOException {
    force();
    segments.forceBounds();
    Segment active = segments.active();
    if (active.remaining() >= RecordBuffer.MARK_BYTES) {
      buffer.begin(active);
      buffer.mark(active.forcedEnd());
      buffer.write();
      force();
    }
  }

  /** May be called by any thread. */
  long forces() {
    return forces;
  }

  /** Returns false if the disk has no room: the requests wait, as for a slow disk. */
  private boolean writeBatch() throws IOException {
    int bytes = collect();
    if (batch.isEmpty()) {
      return true;
    }
    if (!segments.makeRoom(bytes)) {
      batch.reversed().forEach(waiting::addFirst);
      batch.clear();
      return false;
    }
    Segment active = segments.active();
    buffer.begin(active);
    buffer.mark(active.forcedEnd());
    for (WalRequest walRequest : batch) {
      batchBuilder.stage(walRequest);
    }
    buffer.write();
    batch.forEach(batchBuilder::written);
    return true;
  }

  /**
   * Moves waiting requests into the batch, up to its limit but at least one; returns their size.
   */
  private int collect() {
    int bytes = RecordBuffer.MARK_BYTES;
    while (!waiting.isEmpty()) {
      int more = waiting.getFirst().bytes();
      if (!batch.isEmpty() && (long) bytes + more > options.batchBytesMax()) {
        break;
      }
      bytes = Math.addExact(bytes, more);
      batch.add(waiting.removeFirst());
    }
    return bytes;
  }

  private boolean forced(WalRequest walRequest) {
    return walRequest.mustBeForced() || !options.sync().relaxed();
  }

  private boolean due(long nowNanos) {
    return switch (options.sync()) {
      case SyncPolicy.Always _, SyncPolicy.Never _ -> false;
      case SyncPolicy.Interval(var interval) ->
          segments.active().dirty() && nowNanos - unforcedSinceNanos >= interval.toNanos();
    };
  }

  private void force() throws IOException {
    listener.forcing();
    segments.active().force();
    forces++;
    listener.forced(batch.size());
  }

  private void acknowledge() {
    for (WalRequest walRequest : batch) {
      walRequest.done().run();
    }
    batch.clear();
  }
}
