package dev.kvorum.kvnode.sim.mutants;

import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.util.Optional;

/** The changes of the {@link Mutant}s that break histories and increments. */
final class HistoryMutations {
  private static final String BROKEN = "shard.machine.BrokenHistory";
  private static final String PART = "shard.machine.HistoryPart";
  private static final String ROWS = "shard.machine.read.IncrementRows";

  private HistoryMutations() {}

  static Mutation keepsTheWatermark() {
    return Mutation.redirects(
        "shard.machine.KeyValueMachine",
        "configure",
        "meta.shards.ShardSettings.keepsMoreThan",
        "beginsHistory");
  }

  static Mutation forgetsRenewals() {
    return Mutation.skips(
        "shard.machine.VersionedValues",
        "setDeadline",
        "shard.machine.ChangeIndex.keeps",
        CodeBuilder::iconst_0);
  }

  static Mutation continuesOverAGap() {
    return Mutation.replaces(
        ROWS, "after", PART + ".hasAll", (code, _) -> code.pop().pop2().iconst_1());
  }

  /** The reader leaves out a row that is null. */
  static Mutation skipsExpiredKeys() {
    return Mutation.replaces(
        "shard.machine.read.ShardView",
        "rowIn",
        "shard.machine.format.BackupRow.deletion",
        (code, call) ->
            code.aload(4)
                .invokestatic(
                    Mutation.type(BROKEN),
                    "deletionIfAbsent",
                    call.typeSymbol()
                        .insertParameterTypes(1, ClassDesc.of(Optional.class.getName()))));
  }

  static Mutation comparesByShard() {
    return Mutation.replaces(
        ROWS,
        "after",
        PART + ".of",
        (code, call) ->
            code.invokestatic(Mutation.type(BROKEN), "partsOfShard", call.typeSymbol()));
  }

  static Mutation loadsOlderRows() {
    return Mutation.returns("backup.KeyDigests", "contains", false);
  }

  static Mutation keepsOlderDeadlines() {
    return new Mutation(
        "backup.IncrementChain",
        "withDeadline",
        new Mutation.Change.Body(code -> code.aload(0).areturn()));
  }
}
