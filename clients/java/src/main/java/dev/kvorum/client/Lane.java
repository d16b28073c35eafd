package dev.kvorum.client;

import dev.kvorum.client.call.Writer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The calls that may share a batch. They gather while the lane's latest request is under way, but
 * don't wait long for a slow one. Not thread-safe.
 */
final class Lane {
  /** How long calls wait for the latest request. It doubles with each further one under way. */
  static final long PATIENCE_NANOS = Duration.ofMillis(10).toNanos();

  private static final int DOUBLINGS_MAX = 7;
  private static final int BATCH_BYTES_MAX = 900 << 10;

  /** Requests under way, up to which calls that one batch can't take leave without waiting. */
  private static final int BACKLOG_REQUESTS_MAX = 4;

  /** A batch has the earliest deadline of its calls: none loses more than this part of its time. */
  private static final int TIMEOUT_PARTS = 10;

  /**
   * A node answers a batch in order, so a slow line holds up the others. Therefore shards have
   * lanes of their own, reads don't wait for the disk, and threads don't wait behind a backlog of
   * asynchronous calls.
   */
  record Id(long shard, boolean hasWrites, boolean isBlocking) {
    private static final Id WITHOUT_ROUTES = new Id(-1, true, false);

    static Id of(QueuedCall call) {
      return call.route.isEmpty()
          ? WITHOUT_ROUTES
          : new Id(
              call.route.get().shard(), call.operation.isWrite(), call instanceof BlockingCall);
    }
  }

  /** The calls of one request. */
  static final class Batch {
    final Lane lane;
    final List<QueuedCall> calls;

    private Batch(Lane lane, List<QueuedCall> calls) {
      this.lane = lane;
      this.calls = calls;
    }

    boolean joinsBlockingWrites() {
      return lane.id.isBlocking() && lane.id.hasWrites() && calls.size() > 1;
    }
  }

  final Id id;

  /** Whether the {@link CallQueue} has it among those that are due. */
  boolean isListed;

  private final Deque<QueuedCall> gathered = new ArrayDeque<>();

  /** The keys of the writes that have gathered since the last batch was taken. */
  private final Set<ByteBuffer> keys = new HashSet<>();

  private @Nullable Batch latest;
  private long latestNanos;
  private int underWay;
  private boolean hasBacklog;

  Lane(Id id) {
    this.id = id;
  }

  void add(QueuedCall call) {
    gathered.add(call);
    if (id.hasWrites()) {
      keys.add(call.key);
    }
    hasBacklog |= gathered.size() >= Writer.LINES_MAX;
  }

  boolean hasWriteOf(ByteBuffer key) {
    return keys.contains(key);
  }

  /** Whether a new call has nothing to wait for. */
  boolean isFree() {
    return latest == null && gathered.isEmpty();
  }

  boolean isIdle() {
    return underWay == 0 && gathered.isEmpty();
  }

  /**
   * @param hasSpareConnections without them a lane gets no further request: those of a shard
   *     without a leader would take the connections of all others
   */
  boolean isDue(long nowNanos, BooleanSupplier hasSpareConnections) {
    if (gathered.isEmpty() || latest == null) {
      return !gathered.isEmpty();
    }
    boolean isOverdue =
        nowNanos - latestNanos >= PATIENCE_NANOS << Math.min(underWay - 1, DOUBLINGS_MAX);
    return (isOverdue || (hasBacklog && underWay < BACKLOG_REQUESTS_MAX))
        && hasSpareConnections.getAsBoolean();
  }

  /**
   * Removes the calls of the next request. The others keep their order.
   *
   * @param unitsMax of the {@link BatchBudget}
   * @param isDropped for calls that have ended while they waited
   */
  List<QueuedCall> take(long unitsMax, Predicate<QueuedCall> isDropped) {
    List<QueuedCall> calls = new ArrayList<>();
    Deque<QueuedCall> passedOver = new ArrayDeque<>();
    int bytes = 0;
    int units = 0;
    Set<ByteBuffer> written = new HashSet<>();
    while (!gathered.isEmpty()
        && units < unitsMax
        && calls.size() + passedOver.size() < Writer.LINES_MAX) {
      QueuedCall call = gathered.removeFirst();
      if (isDropped.test(call)) {
        continue;
      }
      boolean fits =
          calls.isEmpty() || (bytes + call.bytes <= BATCH_BYTES_MAX && mayJoin(calls.get(0), call));
      // A batch with a writer has each key once.
      if (!fits || (id.hasWrites() && !written.add(call.key))) {
        passedOver.push(call);
        continue;
      }
      calls.add(call);
      bytes += call.bytes;
      units += BatchBudget.unitsOf(call);
      if (!call.isJoinable) {
        break;
      }
    }
    keys.clear();
    passedOver.forEach(gathered::addFirst);
    hasBacklog = !gathered.isEmpty();
    return calls;
  }

  private static boolean mayJoin(QueuedCall first, QueuedCall other) {
    return other.isJoinable
        && Math.abs(other.begun.deadlineNanos() - first.begun.deadlineNanos())
            <= Math.min(first.begun.timeoutNanos(), other.begun.timeoutNanos()) / TIMEOUT_PARTS / 2;
  }

  Batch begin(List<QueuedCall> calls, long nowNanos) {
    latest = new Batch(this, calls);
    latestNanos = nowNanos;
    underWay++;
    return latest;
  }

  void end(Batch batch) {
    underWay--;
    if (latest == batch) {
      latest = null;
    }
  }
}
