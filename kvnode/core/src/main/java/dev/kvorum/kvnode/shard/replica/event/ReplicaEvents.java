package dev.kvorum.kvnode.shard.replica.event;

import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.raft.RaftStatus;
import dev.kvorum.kvnode.shard.replica.event.EventLog.DiskOperation;
import java.util.OptionalLong;

/**
 * Compares each status of a replica with the one before, and logs what has changed. Changes of the
 * whole shard are logged by its leader only.
 */
public final class ReplicaEvents {

  /**
   * After a longer time without a tick, the process was stopped or the replica was quiescent. A
   * wait during that time says nothing about the disk.
   */
  private static final long TICK_NANOS_MAX = 200_000_000;

  private final long shard;
  private final EventLog log;
  private RaftStatus last;

  /**
   * The latest membership that is logged or older than this replica: after a restart, the leader
   * commits earlier changes again.
   */
  private Membership members;

  private long tickedAt;
  private long watchedSince;
  private OptionalLong engineFullSince = OptionalLong.empty();

  public ReplicaEvents(long shard, EventLog log, RaftStatus first, long nowNanos) {
    this.shard = shard;
    this.log = log;
    last = first;
    members = first.members();
    tickedAt = nowNanos;
    watchedSince = nowNanos;
  }

  public void changed(RaftStatus next) {
    if (next.committedEpoch() != members.epoch()) {
      membershipCommitted(next);
    }
    if (next.leads() && !last.leads()) {
      log.leaderElected(shard, next.term(), next.leadershipReason().orElseThrow());
    } else if (last.leads() && !next.leads()) {
      log.leaderSteppedDown(shard, last.term(), next.leadershipReason().orElseThrow());
    }
    last = next;
  }

  /** Also called for a leader whose own removal was committed, and which therefore stepped down. */
  private void membershipCommitted(RaftStatus next) {
    if (next.members().epoch() != next.committedEpoch()) {
      return; // the next change is under way; its commit is logged for both
    }
    if (next.leads() || last.leads()) {
      log.membershipChanged(shard, next.term(), members, next.members());
    }
    members = next.members();
  }

  /**
   * Warns of a slow disk.
   *
   * @param engineIsFull whether committed entries wait until the engine has room
   */
  public void tick(long nowNanos, boolean engineIsFull) {
    if (nowNanos - tickedAt > TICK_NANOS_MAX) {
      watchedSince = nowNanos;
    }
    tickedAt = nowNanos;
    warn(DiskOperation.LOG_WRITE, last.diskWaitNanos(), nowNanos);
    if (!engineIsFull) {
      engineFullSince = OptionalLong.empty();
    } else if (engineFullSince.isEmpty()) {
      engineFullSince = OptionalLong.of(nowNanos);
    } else {
      warn(DiskOperation.ENGINE_FLUSH, nowNanos - engineFullSince.getAsLong(), nowNanos);
    }
  }

  private void warn(DiskOperation operation, long waitNanos, long nowNanos) {
    long watched = Math.min(waitNanos, nowNanos - watchedSince);
    if (watched >= DiskStall.SLOW_NANOS) {
      log.slowDisk(shard, operation, watched);
    }
  }
}
