package dev.kvorum.kvnode.sim.mutants;

import java.lang.classfile.CodeBuilder;

/** The changes of the {@link Mutant}s that get time, dates or deadlines wrong. */
final class TimeMutations {

  private TimeMutations() {}

  static Mutation expiresForeignHashes() {
    return Mutation.skips(
        "shard.machine.ExpiryIndex",
        "expire",
        "meta.shards.HashRange.contains",
        CodeBuilder::iconst_1);
  }

  static Mutation purgesByTheWallClock() {
    return Mutation.replaces(
        "control.OperationCoordinator",
        "observe",
        "control.DroppedKeyspaceTimer.over",
        BrokenCalls::withWallClock);
  }

  static Mutation readsTheStampAfterTheEngine() {
    return Mutation.replaces(
        "shard.machine.read.EngineReader", "find", "engine.Engine.get", BrokenCalls::withLateStamp);
  }

  static Mutation countsLeaderlessTime() {
    return Mutation.skips(
        "shard.replica.Proposals",
        "openShard",
        "raft.RaftCore.leaderlessNanos",
        CodeBuilder::lconst_0);
  }

  static Mutation shortensLaterKeys() {
    return Mutation.skips(
        "shard.machine.ShardTime",
        "set",
        "shard.machine.VersionedValues.setStampsDeadlines",
        _ -> {});
  }

  static Mutation countsAJump() {
    return Mutation.skips(
        "shard.machine.time.TimeGap",
        "measured",
        "shard.machine.time.DateJumps.forwardSince",
        CodeBuilder::lconst_0);
  }

  static Mutation ignoresOutages() {
    return Mutation.skips(
        "shard.machine.time.TimeGap",
        "measured",
        "shard.machine.time.TimeGap.stampAt",
        CodeBuilder::lconst_0);
  }

  static Mutation forgetsStepsBack() {
    return new Mutation(
        "shard.machine.time.TimeState",
        "keepingHistory",
        new Mutation.Change.Body(code -> code.aload(0).areturn()));
  }

  static Mutation readsBeforeTheGapCounts() {
    return Mutation.returns("shard.replica.DateSchedule", "mayHaveOverdueKeys", false);
  }

  static Mutation keepsItsOwnVersionTime() {
    return new Mutation(
        "shard.leaderless.ClockExchange",
        "askDueNodes",
        new Mutation.Change.Body(CodeBuilder::return_));
  }

  static Mutation skipsShiftedDeadlines() {
    return Mutation.skips(
        "shard.machine.read.IncrementRows",
        "after",
        "shard.machine.time.TimeState.shiftedVersion",
        CodeBuilder::lconst_0);
  }

  static Mutation countsALockFromTheAnswer() {
    return new Mutation(
        "client.lock.LeaseTimer", "granted", new Mutation.Change.Body(BrokenCalls::grantedNow));
  }
}
