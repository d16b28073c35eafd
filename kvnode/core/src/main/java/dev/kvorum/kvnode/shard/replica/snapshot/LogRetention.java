package dev.kvorum.kvnode.shard.replica.snapshot;

import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.RaftStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The entries that a replica keeps for peers that catch up by a snapshot. Followers keep them too.
 * Otherwise:
 *
 * <ol>
 *   <li>A leader sends a snapshot for minutes, while the followers compact their logs.
 *   <li>A follower becomes the leader, and its log begins after the snapshot.
 *   <li>The peer needs another snapshot as soon as it has installed the first.
 * </ol>
 */
final class LogRetention {

  /** A notice counts for longer than an election takes. */
  private static final long NOTICE_NANOS = Duration.ofSeconds(10).toNanos();

  /** After so long without a notice, a peer no longer counts as receiving. */
  private static final long RECEIVING_NANOS = 4 * CatchUpNotices.INTERVAL_NANOS;

  /** Time for a peer whose notices are lost to receive the log after its snapshot. */
  private static final long WITHOUT_NOTICE_NANOS = Duration.ofSeconds(60).toNanos();

  /**
   * @param isReported whether the peer has said that it has all up to the index
   */
  private record Need(
      long afterIndex, boolean isReported, long receivesUntilNanos, long untilNanos) {}

  private final Map<Long, Need> needs = new HashMap<>();

  void heard(Message.CatchingUp notice, long now) {
    long receivesUntil = notice.isReceiving() ? now + RECEIVING_NANOS : now;
    needs.put(
        notice.route().from(),
        new Need(notice.afterIndex(), !notice.isReceiving(), receivesUntil, now + NOTICE_NANOS));
  }

  /**
   * Whether a peer has said that it reaches this log. A notice counts once: a crash may undo it.
   */
  boolean takeReportedProgress(long peer, RaftStatus status) {
    Need need = needs.get(peer);
    if (need == null || !need.isReported()) {
      return false;
    }
    needs.put(
        peer, new Need(need.afterIndex(), false, need.receivesUntilNanos(), need.untilNanos()));
    return need.afterIndex() >= status.base();
  }

  /** A peer has received a snapshot of this replica. */
  void sent(long peer, long index, long now) {
    needs.put(peer, new Need(index, false, now, now + WITHOUT_NOTICE_NANOS));
  }

  void forget(long peer) {
    needs.remove(peer);
  }

  boolean isEmpty() {
    return needs.isEmpty();
  }

  /** The last index that the log may drop. A peer that is behind the log already doesn't count. */
  long neededAfter(RaftStatus status, long now) {
    needs.values().removeIf(need -> now - need.untilNanos() > 0);
    return needs.entrySet().stream()
        .mapToLong(each -> Math.max(each.getValue().afterIndex(), status.matchOf(each.getKey())))
        .filter(index -> index >= status.base())
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Whether a peer receives a snapshot from which this replica's log can go on. */
  boolean isReceiving(long peer, RaftStatus status, long now) {
    Need need = needs.get(peer);
    return need != null
        && now - need.receivesUntilNanos() < 0
        && need.afterIndex() >= status.base();
  }
}
