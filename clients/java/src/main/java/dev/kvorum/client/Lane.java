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
  /**
   * How long calls wait for the latest request. It doubles with each further one, until any request
   * ends. So the requests that wait for locked keys don't slow down a lane whose shard answers.
   */
  static final long PATIENCE_NANOS = Duration.ofMillis(10).toNanos();

  private static final int DOUBLINGS_MAX = 7;
  private static final int BATCH_BYTES_MAX = 900 << 10;

  /** Requests under way, up to which calls that one batch can't take leave without waiting. */
  private static final int BACKLOG_REQUESTS_MAX = 4;

  /** So many requests in a row may stay unanswered before a call that is alone goes as a batch. */
  private static final int SINGLE_REQUESTS_MAX = 4;

  /**
   * A node answers a batch in order, so a slow line holds up the others. Therefore shards have
   * lanes of their own, reads don't wait for the disk, and threads don't wait behind a backlog of
   * asynchronous calls. Nor do joined calls wait behind calls that each need a request.
   */
  record Id(long shard, boolean hasWrites, boolean isBlocking, boolean isJoinable) {
    private static final long UNKNOWN_SHARD = -1;

    static Id of(QueuedCall call) {
      return call.route.isEmpty()
          ? new Id(UNKNOWN_SHARD, true, false, call.isJoinable)
          : new Id(
              call.route.get().shard(),
              call.operation.isWrite(),
              call instanceof BlockingCall,
              call.isJoinable);
    }
  }

  /** The calls of one request. */
  static final class Batch {
    final Lane lane;
    final List<QueuedCall> calls;

    /** How many requests its lane had begun before it, since one last ended. */
    private final int unansweredBefore;

    private boolean hasEnded;

    private Batch(Lane lane, List<QueuedCall> calls) {
      this.lane = lane;
      this.calls = calls;
      unansweredBefore = lane.unanswered;
    }

    /**
     * Returns whether the sender sends the call as a plain request instead of a batch. It does so
     * for a call that can't be joined, and usually for an asynchronous call that is alone.
     *
     * <p>A blocking call goes as a batch even if it is alone. Its own thread would send the plain
     * request, so the lane would not learn when it ends.
     *
     * <p>After several unanswered requests, an asynchronous call goes as a batch too. Those
     * requests may be waiting for locked keys, and each makes the lane wait longer. A batch is told
     * of a lock quickly, and then leaves the lane.
     */
    boolean isSingleRequest() {
      return !lane.id.isJoinable()
          || (calls.size() == 1 && !lane.id.isBlocking() && unansweredBefore < SINGLE_REQUESTS_MAX);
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

  /** How many requests have begun since one last ended. */
  private int unanswered;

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
    int doublings = Math.min(Math.max(0, unanswered - 1), DOUBLINGS_MAX);
    boolean isOverdue = nowNanos - latestNanos >= PATIENCE_NANOS << doublings;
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
    var deadline = new SharedDeadline();
    Set<ByteBuffer> written = new HashSet<>();
    while (!gathered.isEmpty()
        && units < unitsMax
        && calls.size() + passedOver.size() < Writer.LINES_MAX) {
      QueuedCall call = gathered.removeFirst();
      if (isDropped.test(call)) {
        continue;
      }
      boolean fits =
          calls.isEmpty() || (bytes + call.bytes <= BATCH_BYTES_MAX && deadline.suits(call.begun));
      // A batch with a writer has each key once.
      if (!fits || (id.hasWrites() && !written.add(call.key))) {
        passedOver.push(call);
        continue;
      }
      calls.add(call);
      deadline.add(call.begun);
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

  Batch begin(List<QueuedCall> calls, long nowNanos) {
    latest = new Batch(this, calls);
    latestNanos = nowNanos;
    underWay++;
    unanswered++;
    return latest;
  }

  /** A batch that only waits for locked keys ends early here. Its real end changes nothing. */
  void end(Batch batch) {
    if (batch.hasEnded) {
      return;
    }
    batch.hasEnded = true;
    underWay--;
    unanswered = 0;
    if (latest == batch) {
      latest = null;
    }
  }
}
