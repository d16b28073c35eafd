package dev.kvorum.kvnode.sim;

import java.lang.classfile.CodeBuilder;

/** The changes of the {@link Mutant}s that break cuts and restores. */
final class BackupMutations {

  private static final String HOLD = "shard.replica.WriteHold";

  private BackupMutations() {}

  static Mutation[] afterBreak() {
    return new Mutation[] {
      Mutation.returns(HOLD, "hasHeld", true),
      Mutation.skips(HOLD, "isOwnRound", HOLD + ".leadsIn", CodeBuilder::iconst_1)
    };
  }

  static Mutation servesWhileLoading() {
    return Mutation.replaces(
        "shard.machine.ShardState",
        "isServing",
        "meta.ShardSettings.isOpen",
        (code, call) -> {
          Mutation.call(code, "meta.ShardSettings", "closed", call.typeSymbol());
          code.iconst_1().ixor();
        });
  }
}
