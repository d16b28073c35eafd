package dev.kvorum.kvnode.sim.mutants;

import java.lang.classfile.CodeBuilder;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;

/** The changes of the {@link Mutant}s that break cuts and restores. */
final class BackupMutations {

  private static final String HOLD = "shard.replica.WriteHold";

  private BackupMutations() {}

  static Mutation withoutRound() {
    return Mutation.replaces(
        HOLD,
        "confirm",
        "shard.replica.PendingReads.add",
        (code, _) ->
            code.pop2()
                .pop()
                .invokestatic(
                    Mutation.type("shard.replica.GrantedWithoutRound"),
                    "grant",
                    MethodTypeDesc.of(
                        ConstantDescs.CD_void, Mutation.type("shard.replica.PendingRead")))
                .pop());
  }

  static Mutation[] afterBreak() {
    return new Mutation[] {
      Mutation.returns(HOLD, "hasHeld", true),
      Mutation.skips(HOLD, "isOwnRound", HOLD + ".leadsIn", CodeBuilder::iconst_1)
    };
  }

  static Mutation stepsPass() {
    return Mutation.replaces(
        HOLD,
        "take",
        HOLD + ".isActive",
        (code, call) -> {
          code.with(call).aload(1);
          Mutation.call(
              code,
              "shard.replica.PendingWrite",
              "isOfShard",
              MethodTypeDesc.of(ConstantDescs.CD_boolean));
          code.iconst_1().ixor().iand();
        });
  }

  static Mutation fromOneReplica() {
    return Mutation.redirects(
        "backup.LeaderlessReader",
        "scan",
        "shard.leaderless.LeaderlessStore.scanById",
        "scanOneReplica");
  }

  static Mutation withoutSecondCheck() {
    return Mutation.returns("meta.RestoreGuard", "awaitsConfirmation", false);
  }

  static Mutation forgetsRestored() {
    return Mutation.returns("meta.RestoreRecordCommand$Start", "stays", false);
  }

  static Mutation servesWhileLoading() {
    return Mutation.replaces(
        "shard.machine.ShardState",
        "isServing",
        "meta.shards.ShardSettings.isOpen",
        (code, call) -> {
          Mutation.call(code, "meta.shards.ShardSettings", "closed", call.typeSymbol());
          code.iconst_1().ixor();
        });
  }
}
