package dev.kvorum.kvnode.sim.mutants;

import java.lang.classfile.CodeBuilder;

/** The changes of the {@link Mutant}s that break writers, adds and the client's retries. */
final class WriterMutations {
  private static final String RULES = "client.call.RetryRules";
  private static final String TABLE = "shard.machine.WriterTable";

  private WriterMutations() {}

  static Mutation oneSideOfASplit() {
    return Mutation.skips(TABLE, "split", TABLE + ".copyTo", _ -> {});
  }

  static Mutation forgetsTheDonor() {
    return new Mutation(
        "shard.machine.WriterRecord",
        "merge",
        new Mutation.Change.Body(code -> code.aload(0).areturn()));
  }

  static Mutation lateCopy() {
    return Mutation.returns(TABLE, "isSuperseded", false);
  }

  static Mutation refusesMovedLines() {
    return Mutation.skips(
        "shard.route.Router",
        "inDoubt",
        "shard.route.WriteRequest.isRefusedRepeat",
        CodeBuilder::iconst_0);
  }

  static Mutation inAnyTerm() {
    return Mutation.returns("shard.replica.Proposals", "isForAnotherTerm", false);
  }

  static Mutation beforeTheTermIsOver() {
    return Mutation.returns("shard.replica.ForwardedWrites$Write", "isTermOver", true);
  }

  static Mutation ignoresTheSnapshot() {
    return Mutation.skips(
        "shard.replica.Proposals", "restored", "shard.replica.ForwardedWrites.restored", _ -> {});
  }

  static Mutation forgetsTheDoubt() {
    var step = Mutation.type(RULES + "$Step");
    return new Mutation(
        RULES,
        "giveUp",
        new Mutation.Change.Body(code -> code.getstatic(step, "NOT_DONE", step).areturn()));
  }

  static Mutation repeatsWithoutAWriter() {
    return Mutation.returns(RULES, "isRepeatable", true);
  }

  static Mutation renewsTheDeadline() {
    return Mutation.returns("shard.machine.WriteEffect", "keepsDeadline", false);
  }

  static Mutation ignoresKeepsTtl(String owner, String method) {
    return Mutation.skips(
        owner, method, "shard.machine.command.Command$Put.keepsTtl", code -> code.iconst_0());
  }
}
