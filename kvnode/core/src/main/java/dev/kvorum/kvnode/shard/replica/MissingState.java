package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import java.time.Duration;

/**
 * What a replica does while it has lost its state: it keeps its log within bounds, and asks for a
 * snapshot when it may. Used on the replica thread.
 */
final class MissingState {
  /** After a snapshot has found no room: each request makes the leader write the whole shard. */
  private static final long NO_ROOM_PAUSE_NANOS = Duration.ofSeconds(30).toNanos();

  private static final long PRESSURE_NANOS = Duration.ofSeconds(1).toNanos();

  private final long replica;
  private final ReplicaContext context;
  private final RaftCore core;
  private boolean mayRebuild;
  private long askFromNanos;
  private long logFullUntilNanos;

  MissingState(long replica, ReplicaContext context, RaftCore core) {
    this.replica = replica;
    this.context = context;
    this.core = core;
    askFromNanos = context.clock().nanos();
    logFullUntilNanos = askFromNanos;
  }

  void allowRebuild(boolean allows) {
    mayRebuild = allows;
  }

  /** Whether a snapshot may replace the files of the engine. */
  boolean takesSnapshots() {
    return core.hasState() || mayRebuild;
  }

  /**
   * @param lacksRoom whether the disk has just refused entries or a snapshot
   */
  void tick(boolean lacksRoom, long now) {
    if (lacksRoom) {
      askFromNanos = now + NO_ROOM_PAUSE_NANOS;
    }
    core.setWantsSnapshot(mayRebuild && now - askFromNanos >= 0);
  }

  void logIsPressed(LogPressure pressure) {
    if (pressure == LogPressure.ABOVE_LIMIT) {
      logFullUntilNanos = context.clock().nanos() + PRESSURE_NANOS;
    }
  }

  /** Without state nothing is compacted, so a long log only takes the first entry of a leader. */
  boolean admits(Message.Append append, long now) {
    if (core.hasState()) {
      return true;
    }
    boolean isLong =
        now - logFullUntilNanos < 0
            || context.wal().retainedBytes(replica) >= context.limits().logBytesHard() / 2;
    return !isLong || append.entries().stream().allMatch(entry -> entry.kind() == EntryKind.NOOP);
  }
}
