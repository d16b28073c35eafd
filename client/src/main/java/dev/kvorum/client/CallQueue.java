package dev.kvorum.client;

import dev.kvorum.client.call.Writer;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which calls go into the next batch. A key has one call under way, so its calls keep their
 * order. It has no clock or thread, and is not thread-safe.
 */
final class CallQueue {
  static final int BYTES_MAX = 32 << 20;
  private static final int BATCH_BYTES_MAX = 900 << 10;

  /** A batch has the earliest deadline of its calls: none loses more than this part of its time. */
  private static final int TIMEOUT_PARTS = 10;

  private static final int SENDING_PARTS = 5;

  private final Map<ByteBuffer, QueuedCall<?>> lastOfKey = new HashMap<>();

  /** The first call of each key that has none under way. */
  private final Deque<QueuedCall<?>> ready = new ArrayDeque<>();

  /** Neither taken nor dropped. A dropped call keeps its place until its turn has come. */
  private final Set<QueuedCall<?>> waiting = new LinkedHashSet<>();

  private long bytes;

  /** Returns false if the queue is full. */
  boolean add(QueuedCall<?> call) {
    if (bytes + call.bytes > BYTES_MAX) {
      return false;
    }
    bytes += call.bytes;
    waiting.add(call);
    QueuedCall<?> before = lastOfKey.put(call.key, call);
    if (before == null) {
      ready.add(call);
    } else {
      before.next = call;
    }
    return true;
  }

  /** Returns the calls of one request, or none. The caller must {@link #finish} each. */
  List<QueuedCall<?>> take() {
    List<QueuedCall<?>> batch = new ArrayList<>();
    int batchBytes = 0;
    while (!ready.isEmpty() && batch.size() < Writer.LINES_MAX) {
      QueuedCall<?> call = ready.getFirst();
      if (!batch.isEmpty()
          && (batchBytes + call.bytes > BATCH_BYTES_MAX || !mayJoin(batch.get(0), call))) {
        break;
      }
      ready.removeFirst();
      if (waiting.remove(call)) {
        batch.add(call);
        batchBytes += call.bytes;
      } else {
        leave(call);
      }
    }
    return batch;
  }

  private static boolean mayJoin(QueuedCall<?> first, QueuedCall<?> other) {
    return first.isJoinable
        && other.isJoinable
        && Math.abs(other.begun.deadlineNanos() - first.begun.deadlineNanos())
            <= timeoutNanos(first) / TIMEOUT_PARTS / 2;
  }

  private static long timeoutNanos(QueuedCall<?> call) {
    return call.begun.deadlineNanos() - call.begun.startNanos();
  }

  /**
   * Lets the next call for the key go.
   *
   * @param dropped gets the key's queued writes if this call could still take effect after them
   */
  void finish(QueuedCall<?> call, List<QueuedCall<?>> dropped) {
    call.isFinished = true;
    if (call.isOutcomeUnknown()) {
      for (QueuedCall<?> later = call.next; later != null; later = later.next) {
        if (later.operation.isWrite() && waiting.remove(later)) {
          dropped.add(later);
        }
      }
    }
    leave(call);
  }

  private void leave(QueuedCall<?> call) {
    bytes -= call.bytes;
    if (call.next == null) {
      lastOfKey.remove(call.key);
    } else {
      ready.add(call.next);
    }
  }

  /**
   * Drops the waiting calls that have less than a fifth of their time left, and returns them. If
   * they were sent, an overloaded client would end them with unknown outcomes.
   */
  List<QueuedCall<?>> expire(long nowNanos) {
    List<QueuedCall<?>> expired = new ArrayList<>();
    for (Iterator<QueuedCall<?>> all = waiting.iterator(); all.hasNext(); ) {
      QueuedCall<?> call = all.next();
      if (call.begun.deadlineNanos() - nowNanos < timeoutNanos(call) / SENDING_PARTS) {
        all.remove();
        expired.add(call);
      }
    }
    return expired;
  }

  boolean hasReady() {
    return !ready.isEmpty();
  }

  /** Whether no call waits, and none is under way. */
  boolean isEmpty() {
    return lastOfKey.isEmpty();
  }
}
