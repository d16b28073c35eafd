package dev.kvorum.kvnode.sim.mutants;

import java.lang.classfile.CodeBuilder;

/** The changes of the {@link Mutant}s that break the deletion of a range in its shards. */
final class RangeMutations {
  private static final String PROCESSOR = "shard.machine.RangeProcessor";

  private RangeMutations() {}

  static Mutation coversAllVersions() {
    return Mutation.returns(PROCESSOR, "isCovered", true);
  }

  static Mutation ignoresLocks() {
    return Mutation.skips(
        PROCESSOR, "apply", "shard.machine.LockTable.isEmpty", CodeBuilder::iconst_1);
  }
}
