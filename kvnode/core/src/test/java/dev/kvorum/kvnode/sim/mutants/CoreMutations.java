package dev.kvorum.kvnode.sim.mutants;

import static java.lang.constant.ConstantDescs.CD_long;
import static java.lang.constant.ConstantDescs.CD_void;

import java.lang.classfile.CodeBuilder;
import java.lang.constant.MethodTypeDesc;

/** The longer changes of the {@link Mutant}s that break Raft, the log and reads. */
final class CoreMutations {
  private CoreMutations() {}

  static Mutation countsTheLeaseFromReplies() {
    return Mutation.replaces(
        "raft.Leader",
        "confirmRounds",
        "raft.LeadershipRounds.confirm",
        (code, call) -> {
          BrokenCalls.leaderNow(code);
          code.invokestatic(
              Mutation.type("raft.LeaseFromReplies"),
              "confirm",
              MethodTypeDesc.of(
                  call.typeSymbol().returnType(),
                  Mutation.type("raft.LeadershipRounds"),
                  CD_long,
                  CD_long));
        });
  }

  static Mutation leasesWithoutQuorum() {
    return Mutation.skips(
        "raft.Leader",
        "leaseUntil",
        "raft.LeadershipRounds.confirmedSince",
        BrokenCalls::leaderNow);
  }

  static Mutation answersForAnotherReplica() {
    return Mutation.skips(
        "raft.RaftCore",
        "receive",
        "raft.Message$Route.to",
        code -> {
          BrokenCalls.replica(code, "RaftCore");
          Mutation.field(code, "raft.ReplicaState", "id", CD_long);
        });
  }

  static Mutation agesFromAnswers() {
    return Mutation.replaces(
        "shard.replica.ReplicaDriver",
        "lambda$carryOut$0",
        "shard.replica.PendingReads.ready",
        (code, _) -> {
          code.aload(0);
          code.invokestatic(
              Mutation.type("shard.replica.AgesFromAnswers"),
              "ready",
              MethodTypeDesc.of(
                  CD_void,
                  Mutation.type("shard.replica.PendingReads"),
                  CD_long,
                  CD_long,
                  Mutation.type("shard.replica.ReplicaDriver")));
        });
  }

  static Mutation indexesOnlyWhereItAsks() {
    return Mutation.replaces(
        "shard.machine.CommandProcessor",
        "apply",
        "shard.machine.VersionedValues.apply",
        (code, call) ->
            code.invokestatic(
                Mutation.type("shard.machine.ForgottenTtl"),
                "apply",
                call.typeSymbol()
                    .insertParameterTypes(0, Mutation.type("shard.machine.VersionedValues"))));
  }

  static Mutation movesTheCursorPastItsView() {
    return Mutation.replaces(
        "shard.machine.ChangeReader$PageReader",
        "read",
        "shard.machine.ChangeReader$PageReader.cutOff",
        (code, call) -> {
          code.pop2().dup();
          Mutation.field(code, "shard.machine.ChangeReader$PageReader", "applied", CD_long);
          code.with(call);
        });
  }

  static Mutation stampsWithTheWallClock() {
    return Mutation.replaces(
        "shard.replica.Proposals",
        "stamp",
        "shard.machine.time.StampClock.next",
        (code, _) -> code.pop2().dup2_x1().pop2().pop());
  }

  static Mutation expiresByTheIndex() {
    return Mutation.replaces(
        "shard.machine.ExpiryIndex",
        "judge",
        "shard.machine.VersionedValues.isExpired",
        (code, _) -> code.pop2().pop2().pop().iconst_1());
  }

  static Mutation beginsVersionsAtZero() {
    return Mutation.replaces(
        "shard.machine.KeyValueMachine",
        "configure",
        "shard.machine.format.Counters.atLeast",
        (code, _) -> code.pop2());
  }

  static Mutation[] servesThoughFrozen() {
    return new Mutation[] {
      Mutation.redirects(
          "shard.machine.KeyValueMachine",
          "serves",
          "shard.machine.ShardState.serves",
          "servesThoughFrozen"),
      Mutation.redirects(
          "shard.machine.read.EngineReader",
          "find",
          "shard.machine.ShardState.serves",
          "servesThoughFrozen")
    };
  }

  static Mutation checksTheRangeBeforeTheLogOnly() {
    return Mutation.skips(
        "shard.machine.KeyValueMachine",
        "serves",
        "shard.machine.ShardState.serves",
        CodeBuilder::iconst_1);
  }

  static Mutation readsWhatMovedAway() {
    return Mutation.skips(
        "shard.machine.read.EngineReader",
        "find",
        "shard.machine.ShardState.serves",
        CodeBuilder::iconst_1);
  }

  static Mutation leavesTheDedupeTableWithTheParent() {
    return Mutation.replaces(
        "shard.machine.ChildOrigin",
        "copy",
        "shard.machine.format.EngineKeys.forEach",
        (code, _) -> code.pop2().pop());
  }

  static Mutation keepsItsVersionsAtAnAbsorb() {
    return Mutation.redirects(
        "shard.machine.MergingShard",
        "absorbing",
        "shard.machine.format.Counters.absorbing",
        "withOwnVersion");
  }

  static Mutation restartsVersionsInAChild() {
    return Mutation.redirects(
        "shard.machine.ChildOrigin",
        "firstBatch",
        "shard.machine.format.Counters.encode",
        "withoutVersion");
  }

  static Mutation carriesACopyAcrossEpochs() {
    return Mutation.replaces(
        "shard.machine.register.RegisterMachine",
        "apply",
        "shard.machine.register.RegisterCommand.decode",
        BrokenCalls::copyInAnyEpoch);
  }

  static Mutation dropsTheDedupeTableAtASnapshot() {
    return Mutation.replaces(
        "shard.machine.DedupeTable",
        "reload",
        "shard.machine.format.EngineKeys.forEach",
        (code, _) -> code.pop2().pop());
  }

  static Mutation readsBeforeApplied() {
    return Mutation.skips(
        "shard.replica.ReplicaDriver",
        "grantReads",
        "raft.RaftCore.applied",
        code -> code.loadConstant(Long.MAX_VALUE));
  }

  static Mutation readsWithoutRound() {
    return Mutation.skips(
        "raft.Leader", "read", "raft.LeadershipRounds.add", BrokenCalls::readReadyAtOnce);
  }

  static Mutation[] restsThoughAFollowerLags() {
    return new Mutation[] {
      Mutation.returns("raft.FollowerProgress", "hasAll", true),
      Mutation.skips("raft.Follower", "quiesce", "raft.LogPosition.equals", CodeBuilder::iconst_1),
      Mutation.skips(
          "raft.Follower", "quiesce", "raft.RaftLog.persisted", BrokenCalls::restsAtIndex)
    };
  }

  static Mutation scansPastTheNearestEnd() {
    return Mutation.skips(
        "shard.route.PageBuilder",
        "merge",
        "shard.route.PageBuilder.nearestEnd",
        BrokenCalls::nothing);
  }
}
