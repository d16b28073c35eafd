package dev.kvorum.kvnode.sim.mutants;

import static java.lang.constant.ConstantDescs.CD_void;

import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.SimFaults;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/** The mutants of standbys and of read-only keyspaces. */
enum StandbyMutant implements Mutant {
  /** A shard settles the rows of a round that was given up (safety rule F1). */
  SETTLES_AN_OPEN_ROUND(Mutation.returns("shard.machine.StandbyRounds", "isCommitted", true)),

  /** A standby opens before its shards have settled the last round (safety rule F1). */
  PROMOTES_WITHOUT_SETTLING(
      Mutation.replaces(
          "control.StandbyRequests",
          "promote",
          "control.StandbyRequests.settleLastRound",
          (code, _) -> done(firstArgument(code)))),

  /** Meta commits a round that is no longer open (safety rule F2). */
  COMMITS_ANY_ROUND(Mutation.returns("meta.CopierCommand$CommitRound", "isOpenRound", true)),

  /** A shard applies the commands of an older round (safety rule F3). */
  TAKES_OLD_ROUNDS(Mutation.returns("shard.machine.StandbyRounds", "takes", true)),

  /** A late request of the first copy overwrites newer values (safety rule F3). */
  LOADS_AFTER_THE_FIRST_COPY(Mutation.returns("shard.machine.StandbyRounds", "allowsLoad", true)),

  /** The copier takes any keyspace of the same name for the source (safety rule F4). */
  FOLLOWS_ANY_SOURCE(Mutation.returns("standby.Copier", "isSame", true)),

  /** A standby whose keys differ from the source's goes on (safety rule F4). */
  IGNORES_THE_SUMS(Mutation.returns("standby.SumComparison", "areEqual", true)),

  /** The requests of restores open and delete a standby (safety rule F5). */
  TAKES_A_STANDBY_FOR_A_RESTORE(Mutation.returns("meta.Keyspace", "hasFirstCopy", false)),

  /**
   * The copier closes a keyspace that has the standby's name and data of its own (safety rule F6).
   */
  RETIRES_A_WRITTEN_KEYSPACE(Mutation.returns("standby.StandbyStart", "mayRetire", true)),

  /** A keyspace that has the standby's name goes on serving (safety rule F6). */
  LEAVES_THE_NAME_SERVED(
      new Mutation(
          "standby.StandbyStart", "retire", new Mutation.Change.Body(CodeBuilder::return_))),

  /** A read-only shard applies writes (safety rule F7). */
  WRITES_WHEN_READ_ONLY(Mutation.returns("shard.machine.KeyValueMachine", "isReadOnly", false)),

  /** The last cut of a switch is made while shards still take writes (safety rule F7). */
  CUTS_BEFORE_THE_PAUSE(
      Mutation.skips("standby.PlannedSwitch", "retire", "standby.Link.awaitShards", _ -> {})),

  /** A source that has taken writes again is retired (safety rule F8). */
  RETIRES_AFTER_THE_PAUSE(Mutation.returns("meta.CopierCommand", "lasts", true)),

  /** A source stays read-only when its copier has died (safety rule F8). */
  PAUSES_FOR_EVER(Mutation.returnsEmpty("meta.balance.KeyspaceProgress", "resume")),

  /** The standby opens while the source still answers reads (safety rule F8). */
  OPENS_BEFORE_THE_SOURCE_IS_CLOSED(
      Mutation.skips("standby.PlannedSwitch", "promote", "standby.Link.awaitShards", _ -> {})),

  /** The records of retries stay in the source (safety rule F9). */
  LEAVES_THE_RECORDS_BEHIND(
      Mutation.skips(
          "standby.PlannedSwitch", "retire", "standby.Rounds.sendRetryRecords", _ -> {})),

  /** A promotion leaves the shards' time as it is (safety rule F10). */
  PROMOTES_AT_AN_OLD_TIME(
      Mutation.skips(
          "shard.machine.KeyValueMachine",
          "follow",
          "shard.machine.KeyValueMachine.skip",
          _ -> {})),

  /** A promotion takes the date of the standby's cluster for the source's (safety rule F10). */
  TRUSTS_THE_OWN_DATE(
      new Mutation(
          "meta.standby.StandbyCut",
          "sourceDateAt",
          new Mutation.Change.Body(code -> code.lload(1).lreturn()))),

  /** The versions after a promotion ignore how far the source has come (safety rule F11). */
  IGNORES_THE_VERSIONS_OF_THE_SOURCE(
      Mutation.skips(
          "meta.Keyspace",
          "versionOfSourceAt",
          "meta.standby.StandbyCut.highestVersion",
          CodeBuilder::lconst_0)),

  /** A standby without a copier looks healthy (safety rule F12). */
  NEVER_LAGS(Mutation.returns("meta.standby.Standby", "lagsTooMuchAt", false)),

  /** The standby keeps the deadlines from before a step of the date (safety rule F13). */
  MISSES_A_STEP_OF_THE_DATE(Mutation.returns("standby.Rounds", "hasStepped", false));

  private final Mutation mutation;

  StandbyMutant(Mutation mutation) {
    this.mutation = mutation;
  }

  /** Leaves only that on the stack, of a receiver and two arguments. */
  private static CodeBuilder firstArgument(CodeBuilder code) {
    return code.pop().swap().pop();
  }

  /** Turns the state on the stack into the outcome of a request. */
  private static void done(CodeBuilder code) {
    ClassDesc done = Mutation.type("control.AdminRequestOutcome$Done");
    code.new_(done)
        .dup_x1()
        .swap()
        .invokespecial(
            done, "<init>", MethodTypeDesc.of(CD_void, Mutation.type("meta.ClusterState")));
  }

  @Override
  public Scenario scenario(long seed, long seconds) {
    return Scenario.of(Scenario.Kind.MIRRORED, seed, seconds);
  }

  @Override
  public List<Mutation> mutations() {
    return List.of(mutation);
  }

  @Override
  public SimFaults.Honesty disks() {
    return SimFaults.Honesty.HONEST;
  }
}
