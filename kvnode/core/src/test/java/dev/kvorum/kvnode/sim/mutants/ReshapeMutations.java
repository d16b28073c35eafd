package dev.kvorum.kvnode.sim.mutants;

import java.lang.classfile.CodeBuilder;

/** The changes of the {@link Mutant}s that break moves, splits and merges. */
final class ReshapeMutations {

  private ReshapeMutations() {}

  static Mutation[] promotesBeforeCaughtUp() {
    return new Mutation[] {
      Mutation.skips(
          "meta.balance.MoveProgress",
          "step",
          "meta.balance.BalancerContext.isCaughtUp",
          CodeBuilder::iconst_1),
      Mutation.skips(
          "raft.MembershipChange",
          "lambda$refusal$0",
          "raft.Leader.isCaughtUp",
          CodeBuilder::iconst_1)
    };
  }

  static Mutation decidesAMergeTwice() {
    return Mutation.redirects(
        "meta.RangeCommand", "undecided", "meta.RangeCommand.merge", "mergeInAnyPhase");
  }

  static Mutation leavesTheDedupeTableWithTheDonor() {
    return Mutation.skips(
        "shard.machine.DedupeTable", "absorb", "shard.machine.DedupeTable.shiftAndAdd", _ -> {});
  }

  static Mutation[] takesAStepOfAnOldEpoch() {
    return new Mutation[] {
      Mutation.returns("control.ShardReconciler", "hasDone", false),
      Mutation.skips(
          "shard.machine.ShardState",
          "after",
          "shard.machine.entry.ShardCommand.epoch",
          code -> code.loadConstant(Long.MAX_VALUE))
    };
  }
}
