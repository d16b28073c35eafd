package dev.kvorum.client;

import dev.kvorum.client.Lane.Batch;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Decides which calls leave next, by their {@link Lane}s. A key has one asynchronous call under
 * way, so those keep their order. It has no clock or thread, and is not thread-safe.
 */
final class CallQueue {
  static final int BYTES_MAX = 32 << 20;
  private static final int SENDING_PARTS = 5;

  private final BooleanSupplier hasSpareConnections;
  private final Map<ByteBuffer, QueuedCall> lastOfKey = new HashMap<>();

  /** Only those with calls. */
  private final Map<Lane.Id, Lane> lanes = new HashMap<>();

  private final Deque<Lane> due = new ArrayDeque<>();
  private final BatchBudget budget = new BatchBudget();

  /** Neither taken nor dropped. A dropped call keeps its place until its turn has come. */
  private final Set<QueuedCall> waiting = new LinkedHashSet<>();

  /** Of asynchronous calls. Blocking ones are as many as their threads. */
  private long bytes;

  private long nowNanos;

  CallQueue(BooleanSupplier hasSpareConnections) {
    this.hasSpareConnections = hasSpareConnections;
  }

  /** Sets the time for the other methods. */
  CallQueue at(long nanos) {
    nowNanos = nanos;
    return this;
  }

  /** Returns false if the queue is full. */
  boolean offer(AsyncCall<?> call) {
    if (bytes + call.bytes > BYTES_MAX) {
      return false;
    }
    bytes += call.bytes;
    waiting.add(call);
    QueuedCall before = lastOfKey.put(call.key, call);
    if (before == null) {
      gather(call);
    } else {
      before.next = call;
    }
    return true;
  }

  /** Whether the next batch can't take it. One by one, the writes of a busy key would be slow. */
  boolean shouldGoAlone(BlockingCall call) {
    Lane lane = lanes.get(Lane.Id.of(call));
    return lane != null && lane.hasWriteOf(call.key) && hasSpareConnections.getAsBoolean();
  }

  /** Queues the call, unless it has nothing to wait for: then its thread sends the result. */
  Optional<Batch> beginOrAdd(BlockingCall call) {
    Lane lane = laneOf(call);
    if (lane.isFree()) {
      return Optional.of(lane.begin(List.of(call), nowNanos));
    }
    waiting.add(call);
    gather(call);
    return Optional.empty();
  }

  /** Takes back an asynchronous call that was taken, and now needs a request of its own. */
  void addAgainAlone(QueuedCall call) {
    call.isJoinable = false;
    waiting.add(call);
    gather(call);
  }

  private void gather(QueuedCall call) {
    Lane lane = laneOf(call);
    lane.add(call);
    review(lane);
  }

  private Lane laneOf(QueuedCall call) {
    return lanes.computeIfAbsent(Lane.Id.of(call), Lane::new);
  }

  private void review(Lane lane) {
    if (lane.isIdle()) {
      lanes.remove(lane.id, lane);
    } else if (!lane.isListed && lane.isDue(nowNanos, hasSpareConnections)) {
      lane.isListed = true;
      due.add(lane);
    }
  }

  /** Finds the lanes that have waited long enough. */
  void tick() {
    List.copyOf(lanes.values()).forEach(this::review);
  }

  /** The caller must {@link #finish} each call of the batch, and then {@link #end} it. */
  Optional<Batch> take() {
    for (Lane lane = due.poll(); lane != null; lane = due.poll()) {
      List<QueuedCall> calls = lane.take(budget.unitsFor(lane.id, nowNanos), this::leavesAsDropped);
      calls.forEach(waiting::remove);
      Optional<Batch> batch =
          calls.isEmpty() ? Optional.empty() : Optional.of(lane.begin(calls, nowNanos));
      lane.isListed = false;
      review(lane);
      if (batch.isPresent()) {
        return batch;
      }
    }
    return Optional.empty();
  }

  private boolean leavesAsDropped(QueuedCall call) {
    boolean isDropped = !waiting.contains(call);
    if (isDropped) {
      leave(call);
    }
    return isDropped;
  }

  /**
   * Lets the next call for the key go.
   *
   * @param dropped gets the key's queued writes if this call could still take effect after them
   */
  void finish(QueuedCall call, List<QueuedCall> dropped) {
    call.isFinished = true;
    if (call.wasServedAtOnce()) {
      budget.addServed(call, nowNanos);
      if (!call.operation.isWrite()) {
        budget.addReadValue(call.returnedBytes());
      }
    }
    if (call.isOutcomeUnknown()) {
      for (QueuedCall later = call.next; later != null; later = later.next) {
        if (later.operation.isWrite() && waiting.remove(later)) {
          dropped.add(later);
        }
      }
    }
    leave(call);
  }

  private void leave(QueuedCall call) {
    if (call instanceof BlockingCall) {
      return;
    }
    bytes -= call.bytes;
    if (call.next == null) {
      lastOfKey.remove(call.key);
    } else {
      gather(call.next);
    }
  }

  void end(Batch batch) {
    batch.lane.end(batch);
    review(batch.lane);
  }

  /**
   * Drops the waiting calls that have less than a fifth of their time left, and returns them. If
   * they were sent, an overloaded client would end them with unknown outcomes.
   */
  List<QueuedCall> expire() {
    return dropAll(
        call -> call.begun.deadlineNanos() - nowNanos < call.begun.timeoutNanos() / SENDING_PARTS);
  }

  List<QueuedCall> dropAll(Predicate<QueuedCall> isToDrop) {
    List<QueuedCall> dropped = waiting.stream().filter(isToDrop).toList();
    dropped.forEach(waiting::remove);
    return dropped;
  }

  int dueLanes() {
    return due.size();
  }

  int waitingCalls() {
    return waiting.size();
  }
}
