package dev.kvorum.kvnode.sim.mutants;

import static java.lang.constant.ConstantDescs.CD_List;
import static java.lang.constant.ConstantDescs.CD_boolean;
import static java.lang.constant.ConstantDescs.CD_int;

import java.lang.constant.MethodTypeDesc;

/** The longer changes of the {@link Mutant}s that break leaderless keyspaces. */
final class LeaderlessMutations {
  private LeaderlessMutations() {}

  static Mutation writesWithoutAsking() {
    return Mutation.replaces(
        "shard.leaderless.QuorumWrite",
        "send",
        "shard.leaderless.QuorumWrite.newestTime",
        (code, _) -> code.pop().lconst_0());
  }

  static Mutation withoutRepair() {
    return Mutation.returns("shard.leaderless.ReadRepair", "copy", true);
  }

  static Mutation comparesOneKey() {
    return new Mutation(
        "shard.leaderless.ReplicaValues",
        "allHave",
        new Mutation.Change.Body(
            code ->
                code.aload(0)
                    .iload(1)
                    .aload(2)
                    .invokestatic(
                        Mutation.type("shard.leaderless.FirstKeyOnly"),
                        "allHave",
                        MethodTypeDesc.of(
                            CD_boolean,
                            Mutation.type("shard.leaderless.ReplicaValues"),
                            CD_int,
                            Mutation.type("shard.machine.register.RegisterValue")))
                    .ireturn()));
  }

  static Mutation refusesTheFuture() {
    return Mutation.replaces(
        "shard.leaderless.ReplicaService",
        "answer",
        "shard.leaderless.ReplicaService.store",
        (code, call) -> {
          code.aload(0);
          Mutation.field(
              code,
              "shard.leaderless.ReplicaService",
              "host",
              Mutation.type("shard.leaderless.ReplicaService$Host"));
          code.invokestatic(
              Mutation.type("shard.leaderless.RefusedFuture"),
              "store",
              call.typeSymbol()
                  .insertParameterTypes(0, Mutation.type("shard.leaderless.ReplicaService"))
                  .insertParameterTypes(4, Mutation.type("shard.leaderless.ReplicaService$Host")));
        });
  }

  static Mutation purgesAfterAMajority() {
    return Mutation.replaces(
        "meta.balance.DeletionPlanner",
        "next",
        "meta.balance.DeletionPlanner.haveAll",
        (code, call) ->
            code.invokestatic(
                Mutation.type("meta.balance.MajorityPurge"), "haveMost", call.typeSymbol()));
  }

  static Mutation ignoresAGap() {
    return Mutation.returns("shard.leaderless.JournalCursor", "hasGap", false);
  }

  static Mutation versionsWithoutTheNode() {
    return Mutation.replaces(
        "shard.leaderless.VersionClock",
        "next",
        "leaderless.Version.of",
        (code, call) -> {
          code.pop2().lconst_1();
          code.with(call);
        });
  }

  static Mutation newVersionForEachAttempt() {
    return Mutation.replaces(
        "shard.leaderless.QuorumWrite",
        "send",
        "shard.leaderless.ReplicaNodes.of",
        (code, call) -> {
          code.aload(0).invokestatic(CD_List, "of", MethodTypeDesc.of(CD_List), true);
          code.putfield(Mutation.type("shard.leaderless.QuorumWrite"), "rows", CD_List);
          code.aload(0).iconst_0();
          code.putfield(Mutation.type("shard.leaderless.QuorumWrite"), "askedKeys", CD_int);
          code.with(call);
        });
  }

  static Mutation stepsWithoutASweep() {
    return new Mutation(
        "control.ObservationBuilder",
        "comparedEpoch",
        new Mutation.Change.Body(code -> code.loadConstant(Long.MAX_VALUE).lreturn()));
  }

  static Mutation startsAtTheWallClock() {
    return Mutation.skips(
        "shard.leaderless.VersionClock", "<init>", "meta.map.MetaFile.read", BrokenCalls::nothing);
  }
}
