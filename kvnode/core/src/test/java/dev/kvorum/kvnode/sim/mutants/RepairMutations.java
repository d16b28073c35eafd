package dev.kvorum.kvnode.sim.mutants;

import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Opcode;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.function.Supplier;

/** The changes by which mutants break the repair of damaged data. */
final class RepairMutations {
  private static final String REBUILT = "shard.hosting.RebuiltEngine";

  private static final String SURVIVOR_ROWS = "shard.machine.read.SurvivorRows";

  private RepairMutations() {}

  static Mutation appliesWithoutState() {
    return Mutation.skips(
        "raft.RaftCore", "nextApply", "raft.RaftCore.hasState", CodeBuilder::iconst_1);
  }

  /** The first use of the stand-in replaces the files. */
  static Mutation deletesAtOnce() {
    ClassDesc engine = Mutation.type("engine.Engine");
    ClassDesc supplier = ClassDesc.of(Supplier.class.getName());
    return new Mutation(
        REBUILT,
        "delegate",
        new Mutation.Change.Body(
            code -> {
              Mutation.field(code.aload(0), REBUILT, "rebuilt", engine);
              code.ifThen(
                  Opcode.IFNULL,
                  first -> {
                    Mutation.field(first.aload(0).dup(), REBUILT, "replaceFiles", supplier);
                    first
                        .invokeinterface(
                            supplier, "get", MethodTypeDesc.of(ConstantDescs.CD_Object))
                        .checkcast(engine)
                        .putfield(Mutation.type(REBUILT), "rebuilt", engine);
                  });
              Mutation.field(code.aload(0), REBUILT, "rebuilt", engine);
              code.areturn();
            }));
  }

  static Mutation[] balancesFirst() {
    return new Mutation[] {
      Mutation.returns("meta.balance.SpreadPlanner", "awaitsRepair", false),
      Mutation.returnsEmpty("meta.balance.BalancerContext", "silentVoter")
    };
  }

  static Mutation sendsOnlyAsLeader() {
    ClassDesc none = ClassDesc.of("java.util.OptionalLong");
    return Mutation.skips(
        "shard.replica.snapshot.OutgoingSnapshots",
        "maySend",
        "meta.map.ClusterMap.nodeOf",
        code -> code.invokestatic(none, "empty", MethodTypeDesc.of(none)));
  }

  static Mutation givesUpUnasked() {
    return Mutation.returns("meta.balance.DamagePlanner", "canSpare", true);
  }

  static Mutation servesAtOnceAfterAStart() {
    return Mutation.returns("shard.route.ReturnCheck", "isDue", false);
  }

  static Mutation reusesLostVersions() {
    return Mutation.replaces(
        "meta.LossCommand",
        "askForSuccessors",
        "meta.shards.ShardSettings.above",
        (code, _) -> code.pop2());
  }

  static Mutation savesNoLocks() {
    return Mutation.skips(
        "backup.UndecidedLocks", "ask", "meta.shards.ShardPhase.isFenced", CodeBuilder::iconst_1);
  }

  static Mutation opensASuccessorEarly() {
    return Mutation.returns("control.ShardReconciler", "awaitsKeys", false);
  }

  static Mutation keepsTheVersionsOfASurvivor() {
    return Mutation.replaces(
        SURVIVOR_ROWS,
        "withNewVersion",
        "shard.machine.format.StoredValue.withVersion",
        (code, _) -> code.pop2());
  }

  static Mutation dropsTheDecisionsOfASurvivor() {
    return Mutation.redirects(
        SURVIVOR_ROWS, "keysToRead", "shard.machine.format.RowKind.keysOf", "withoutDecisions");
  }

  static Mutation dropsTheRecordsOfASurvivor() {
    return Mutation.redirects(
        SURVIVOR_ROWS,
        "keysToRead",
        "shard.machine.format.RowKind.keysOf",
        "withoutIdempotencyKeys");
  }
}
