package dev.kvorum.kvnode.shard.replica.snapshot;

import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.raft.RaftStatus;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions;
import java.time.Duration;
import java.util.Optional;

/**
 * Tells the other members which entries a replica needs, from the first chunk of a snapshot until
 * it has caught up with the log. Their {@link LogRetention} keeps these. Used on the replica
 * thread.
 */
public final class CatchUpNotices {

  static final long INTERVAL_NANOS = Duration.ofMillis(250).toNanos();

  /** A replica has caught up if no append has left it behind for so long. */
  private static final long CAUGHT_UP_NANOS = Duration.ofSeconds(1).toNanos();

  private final ReplicaOptions options;
  private final ReplicaContext context;
  private boolean isFollowingSnapshot;
  private long behindAtNanos;
  private long nextNanos;

  public CatchUpNotices(ReplicaOptions options, ReplicaContext context) {
    this.options = options;
    this.context = context;
    nextNanos = context.clock().nanos();
  }

  /** A snapshot has become the beginning of the log. */
  public void installed() {
    isFollowingSnapshot = true;
    behindAtNanos = context.clock().nanos();
    nextNanos = behindAtNanos;
  }

  public void received(Message.Append append, long now) {
    if (append.commit() > append.previous().index() + append.entries().size()) {
      behindAtNanos = now;
    }
  }

  /** Whether {@link #tick} has something to do later. */
  public boolean isBusy() {
    return isFollowingSnapshot;
  }

  /**
   * @param arriving the snapshot that is being received or checked
   */
  public void tick(Optional<SnapshotMark> arriving, boolean isRestoring, RaftCore core, long now) {
    isFollowingSnapshot &= isRestoring || now - behindAtNanos < CAUGHT_UP_NANOS;
    if (arriving.isEmpty() && !isFollowingSnapshot || now - nextNanos < 0) {
      return;
    }
    nextNanos = now + INTERVAL_NANOS;
    RaftStatus status = core.status();
    Membership members = arriving.map(SnapshotMark::membership).orElse(status.members());
    long afterIndex = arriving.map(mark -> mark.position().index()).orElse(status.commit());
    for (long member : members.all()) {
      if (member != options.replica()) {
        var route = new Message.Route(options.shard(), options.replica(), member);
        context.send(new Message.CatchingUp(route, core.term(), afterIndex, arriving.isPresent()));
      }
    }
  }
}
