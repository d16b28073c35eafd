package dev.kvorum.kvnode.shard.replica.snapshot;

import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Message.Route;
import dev.kvorum.kvnode.raft.Message.SnapshotChunk;
import dev.kvorum.kvnode.raft.Message.SnapshotId;
import dev.kvorum.kvnode.raft.Message.SnapshotReply;
import java.time.Duration;

/**
 * Asks a peer without disk space again and again whether a snapshot would fit, before the leader
 * sends one. Meanwhile the leader keeps neither a view nor entries for it. The size follows the
 * shard, so the peer learns of deletions that it has missed.
 *
 * <p>The offer is the first byte of a snapshot that never continues. A peer with room asks for the
 * next.
 */
public final class SnapshotOffer {
  static final int BYTES = 1;

  private static final SnapshotId NONE = new SnapshotId(0, LogPosition.ZERO);
  private static final long REPEAT_NANOS = Duration.ofMillis(800).toNanos();
  private static final long GIVE_UP_NANOS = Duration.ofSeconds(10).toNanos();

  /** The estimate may be far too high, so after this time a real snapshot corrects it. */
  private static final long ESTIMATE_NANOS = Duration.ofMinutes(10).toNanos();

  private final SnapshotId id;
  private final SnapshotMark mark;
  private final long match;
  private final long begunAt;
  private long nextAt;
  private long heardAt;
  private boolean isAccepted;
  private boolean isNeeded;

  /**
   * @param match the last index that the peer has
   */
  SnapshotOffer(SnapshotMark mark, long match, long now) {
    id = new SnapshotId(now, mark.position());
    this.mark = mark;
    this.match = match;
    begunAt = now;
    nextAt = now;
    heardAt = now;
  }

  /** The message by which a follower that drops entries asks for offers. */
  public static SnapshotReply request(Route route, long term) {
    return new SnapshotReply(route, term, NONE, 0);
  }

  static boolean isRequest(SnapshotReply reply) {
    return reply.snapshot().equals(NONE);
  }

  /** The log no longer has the entries that the peer lacks. */
  void needed() {
    isNeeded = true;
  }

  void replied(SnapshotReply reply, long now) {
    heardAt = now;
    if (reply.snapshot().equals(id)) {
      isAccepted = reply.next() > 0;
    }
    // A peer that has room for entries again asks no more, and catches up from the log.
    isNeeded |= isRequest(reply) && mayFit(now);
  }

  /** Whether to send the snapshot. */
  boolean isTaken(long now) {
    return isNeeded && mayFit(now);
  }

  /** Whether the peer takes entries again, or is gone. */
  boolean isOver(long matchNow, long now) {
    return matchNow > match || now - heardAt > GIVE_UP_NANOS;
  }

  boolean isDue(long now) {
    return now - nextAt >= 0;
  }

  SnapshotChunk chunk(Route route, long term, long estimatedBytes, long now) {
    nextAt = now + REPEAT_NANOS;
    return new SnapshotChunk(
        route,
        term,
        id,
        mark.membership(),
        0,
        Math.max(BYTES + 1, estimatedBytes),
        new byte[BYTES]);
  }

  private boolean mayFit(long now) {
    return isAccepted || now - begunAt > ESTIMATE_NANOS;
  }
}
