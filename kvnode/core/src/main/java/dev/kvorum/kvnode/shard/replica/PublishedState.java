package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.raft.RaftStatus;
import java.util.OptionalLong;

/** The state of a replica that other threads may read. Written on the replica thread. */
final class PublishedState {

  private static final long NANOS_PER_MILLI = 1_000_000;

  private volatile RaftStatus status;
  private volatile long leader;
  private volatile OptionalLong leaderLostNanos = OptionalLong.empty();
  private volatile long leaseTerm;
  private volatile boolean isOnlyMemberWithAllApplied;
  private volatile boolean isEngineFree;
  private volatile boolean isStateMissing;
  private volatile boolean beginsInParent;
  private volatile boolean waitsForRoom;
  private volatile int pending;
  private volatile StampTime stampTime = new StampTime(0, 0);
  private long appliedStampMillis;
  private boolean mayBeLate;

  /** The shard's time at a given time of this node. */
  private record StampTime(long stampMillis, long atNanos) {}

  PublishedState(RaftStatus status) {
    this.status = status;
  }

  /** As of the last tick, change of leader, or begin or end of quiescence. */
  RaftStatus status() {
    return status;
  }

  void status(RaftStatus next) {
    status = next;
  }

  long leader() {
    return leader;
  }

  void leader(long next, long nowNanos) {
    if (leader != HardState.NOBODY && next == HardState.NOBODY) {
      leaderLostNanos = OptionalLong.of(nowNanos);
    }
    leader = next;
  }

  /** When the replica last ceased to know a leader. */
  OptionalLong leaderLostNanos() {
    return leaderLostNanos;
  }

  /** The term in which reads by lease are valid, or 0. */
  long leaseTerm() {
    return leaseTerm;
  }

  boolean isOnlyMemberWithAllApplied() {
    return isOnlyMemberWithAllApplied;
  }

  /** Publishes the guarantees that reading threads may rely on from now on. */
  void readGuarantees(RaftCore core, Proposals proposals) {
    leaseTerm = core.leaseTerm();
    isOnlyMemberWithAllApplied =
        core.isOnlyMemberWithAllApplied() && !proposals.mayHaveOverdueKeys();
  }

  void withdrawReadGuarantees() {
    leaseTerm = 0;
    isOnlyMemberWithAllApplied = false;
  }

  /** Whether no snapshot replaces the engine's content. */
  boolean isEngineFree() {
    return isEngineFree;
  }

  boolean isStateMissing() {
    return isStateMissing;
  }

  /** Whether the start of the log relies on the engine of another replica. */
  boolean beginsInParent() {
    return beginsInParent;
  }

  void engine(SnapshotInstall install, Compactor compactor) {
    isEngineFree = !install.isUnderWay();
    isStateMissing = install.isStateMissing();
    beginsInParent = compactor.beginsInParent();
  }

  boolean waitsForRoom() {
    return waitsForRoom;
  }

  void waitsForRoom(boolean next) {
    if (waitsForRoom != next) {
      waitsForRoom = next;
    }
  }

  /** About the stamp that an entry would get now. */
  long stampMillis(long nowNanos) {
    StampTime last = stampTime;
    return last.stampMillis() + (nowNanos - last.atNanos()) / NANOS_PER_MILLI;
  }

  /** The engine has all entries up to this stamp. */
  void appliedStamp(long stampMillis, long nowNanos) {
    if (stampMillis > appliedStampMillis) {
      appliedStampMillis = stampMillis;
      stamp(stampMillis, nowNanos);
      mayBeLate = true;
    }
  }

  /** Whether the last stamp may have been applied long after it was given, as after a restart. */
  boolean mayBeLate() {
    return mayBeLate;
  }

  /** The shard's time is at least this. */
  void stampAtLeast(long stampMillis, long nowNanos) {
    mayBeLate = false;
    if (stampMillis > stampMillis(nowNanos)) {
      stamp(stampMillis, nowNanos);
    }
  }

  /** A leader would give an entry this stamp. */
  void stamp(long stampMillis, long nowNanos) {
    stampTime = new StampTime(stampMillis, nowNanos);
  }

  /** Writes and reads that wait for a majority or a read index. */
  int pending() {
    return pending;
  }

  void pending(int next) {
    pending = next;
  }
}
