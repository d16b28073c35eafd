package dev.kvorum.kvnode.sim.mutants;

import java.lang.classfile.CodeBuilder;
import java.lang.classfile.instruction.InvokeInstruction;

/** The changes of the {@link Mutant}s that break transactions across shards. */
final class TransactionMutations {
  private static final String PROCESSOR = "shard.machine.LockingProcessor";
  private static final String DECISIONS = "shard.machine.DecisionTable";
  private static final String LOCKS = "shard.machine.LockTable";
  private static final String TICKETS = "shard.machine.result.Tickets";
  private static final String QUEUE = "shard.replica.LockQueue";
  private static final String ATTEMPT = "shard.transaction.TransactionAttempt";

  private TransactionMutations() {}

  static Mutation resolvesWithoutARecord() {
    return Mutation.skips(PROCESSOR, "resolve", DECISIONS + ".add", _ -> {});
  }

  static Mutation decidesAgain() {
    return Mutation.skips(PROCESSOR, "decide", DECISIONS + ".find", BrokenCalls::nothing);
  }

  static Mutation forgetsWithoutAFence() {
    return Mutation.skips(DECISIONS, "forget", DECISIONS + ".raiseFences", _ -> {});
  }

  static Mutation leavesTheFenceBehind() {
    return Mutation.skips(
        "shard.machine.Fences", "split", "shard.machine.Fences.writeAll", _ -> {});
  }

  static Mutation ignoresTheTicket() {
    return broken(PROCESSOR, "finish", TICKETS + ".commits", "commitsAnyTicket");
  }

  static Mutation releasesInDoubt() {
    return Mutation.returns(ATTEMPT, "isInDoubt", false);
  }

  static Mutation takesForgottenForAborted() {
    return Mutation.returns(ATTEMPT, "mayBeCommitted", false);
  }

  static Mutation takesOneFinishForASplitPart() {
    return Mutation.returns("shard.transaction.Steps", "isCovered", true);
  }

  static Mutation failsWithoutAskingTheHome() {
    return Mutation.replaces(
        ATTEMPT,
        "prepared",
        ATTEMPT + ".decide",
        (code, call) ->
            callStatic(code, call, "shard.transaction.BrokenAttempts", "decideIfAllHolds"));
  }

  static Mutation commitsTheLocksOfARepeat() {
    return Mutation.returns("shard.machine.CommandProcessor", "isRepeat", false);
  }

  static Mutation locksOnlyWrites() {
    return Mutation.skips(
        LOCKS, "blocks", "shard.machine.command.KeyAccess.isExclusive", CodeBuilder::iconst_0);
  }

  static Mutation[] writesPastALock() {
    return new Mutation[] {
      Mutation.returns(QUEUE, "mayMeetLock", false),
      Mutation.skips(PROCESSOR, "isBlocked", LOCKS + ".isEmpty", CodeBuilder::iconst_1)
    };
  }

  static Mutation readsPastALock() {
    return Mutation.returns(LOCKS, "isAwaited", false);
  }

  static Mutation expiresALockedKey() {
    return Mutation.skips(
        "shard.machine.VersionedValues", "isExpired", LOCKS + ".isLocked", CodeBuilder::iconst_0);
  }

  static Mutation waitsOutOfOrder() {
    return Mutation.returns("shard.machine.command.AttemptId", "waitsByAge", false);
  }

  static Mutation indexesUnderTheReservedVersion() {
    return broken(
        "shard.machine.VersionedValues",
        "changed",
        "shard.machine.ChangeIndex.add",
        "addUnderReserved");
  }

  static Mutation cutsWithoutDecidedLocks() {
    return Mutation.skips(
        "shard.machine.read.CommittedView", "of", TICKETS + ".commits", CodeBuilder::iconst_0);
  }

  static Mutation routesByName() {
    return Mutation.replaces(
        "meta.map.ShardIndex",
        "locateIn",
        "meta.Keyspace.name",
        (code, call) ->
            code.invokevirtual(call.owner().asSymbol(), "plainName", call.typeSymbol()));
  }

  static Mutation releasesPastAHold() {
    return Mutation.replaces(
        QUEUE,
        "pass",
        "shard.replica.WriteHold.take",
        (code, call) -> callStatic(code, call, "shard.replica.PastTheHold", "take"));
  }

  static Mutation touchesForeignLocks() {
    return Mutation.skips(LOCKS, "split", LOCKS + ".replaceWith", _ -> {});
  }

  private static Mutation broken(String owner, String method, String callee, String instead) {
    return Mutation.replaces(
        owner,
        method,
        callee,
        (code, call) -> callStatic(code, call, "shard.machine.BrokenLocks", instead));
  }

  /** The static method gets the receiver too. */
  private static void callStatic(
      CodeBuilder code, InvokeInstruction call, String owner, String method) {
    code.invokestatic(
        Mutation.type(owner),
        method,
        call.typeSymbol().insertParameterTypes(0, call.owner().asSymbol()));
  }

  static Mutation renewsACheckedDeadline() {
    return Mutation.skips(
        PROCESSOR,
        "lockWithoutWrite",
        "shard.machine.command.Transaction$Op.checksDeadline",
        CodeBuilder::iconst_0);
  }
}
