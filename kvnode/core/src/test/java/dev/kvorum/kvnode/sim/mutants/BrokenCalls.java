package dev.kvorum.kvnode.sim.mutants;

import static java.lang.constant.ConstantDescs.CD_long;
import static java.lang.constant.ConstantDescs.CD_void;

import dev.kvorum.kvnode.sim.world.EventQueue;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;

/** The longer pieces of bytecode that {@link Mutant}s put into the production code. */
final class BrokenCalls {

  private BrokenCalls() {}

  static Mutation keepingTheFirstLeader(String method) {
    return Mutation.replaces(
        "shard.route.ReplicaSelector",
        method,
        "shard.route.ReplicaSelector.setLeaderHint",
        (code, _) ->
            code.invokestatic(
                Mutation.type("shard.route.FirstLeaderHint"),
                "keep",
                MethodTypeDesc.of(
                    CD_void,
                    Mutation.type("shard.route.ReplicaSelector"),
                    CD_long,
                    ClassDesc.of("java.util.OptionalLong"))));
  }

  static Mutation deletingWithoutVersions() {
    return Mutation.skips(
        "shard.route.PageDeletion",
        "<init>",
        "shard.route.KeyValueStore.isLeaderless",
        CodeBuilder::iconst_1);
  }

  static void replica(CodeBuilder code, String role) {
    code.aload(0);
    Mutation.field(code, "raft." + role, "replicaState", Mutation.type("raft.ReplicaState"));
  }

  static void nothing(CodeBuilder code) {
    ClassDesc optional = ClassDesc.of("java.util.Optional");
    code.invokestatic(optional, "empty", MethodTypeDesc.of(optional));
  }

  static void leaderNow(CodeBuilder code) {
    replica(code, "Leader");
    Mutation.call(code, "raft.ReplicaState", "now", MethodTypeDesc.of(CD_long));
  }

  static void restsAtIndex(CodeBuilder code) {
    code.aload(1);
    ClassDesc position = Mutation.type("raft.LogPosition");
    Mutation.call(code, "raft.Message$Quiesce", "last", MethodTypeDesc.of(position));
    Mutation.call(code, "raft.LogPosition", "index", MethodTypeDesc.of(CD_long));
  }

  static void readReadyAtOnce(CodeBuilder code) {
    replica(code, "Leader");
    Mutation.field(code, "raft.ReplicaState", "outbox", Mutation.type("raft.EffectsBuilder"));
    code.lload(1);
    replica(code, "Leader");
    Mutation.call(code, "raft.ReplicaState", "commit", MethodTypeDesc.of(CD_long));
    Mutation.call(
        code, "raft.EffectsBuilder", "readReady", MethodTypeDesc.of(CD_void, CD_long, CD_long));
  }

  /** Replaces the last argument, a monotonic time, by the date. */
  static void withWallClock(CodeBuilder code, InvokeInstruction call) {
    ClassDesc clock = Mutation.type("clock.Clock");
    Mutation.field(code.pop2().aload(0), "control.OperationCoordinator", "clock", clock);
    code.invokeinterface(clock, "wallMillis", MethodTypeDesc.of(CD_long));
    code.loadConstant(EventQueue.MILLI).lmul().with(call);
  }

  static void withLateStamp(CodeBuilder code, InvokeInstruction call) {
    ClassDesc machine = Mutation.type("shard.machine.StateMachine");
    Mutation.field(code.aload(0), "shard.machine.read.EngineReader", "machine", machine);
    code.invokestatic(
        Mutation.type("shard.machine.LateStamp"),
        "get",
        call.typeSymbol()
            .insertParameterTypes(1, machine)
            .insertParameterTypes(0, call.owner().asSymbol()));
  }

  static void grantedNow(CodeBuilder code) {
    String timer = "client.lock.LeaseTimer";
    Mutation.call(code.aload(0), timer, "sending", MethodTypeDesc.of(CD_void));
    Mutation.field(code.aload(0).dup(), timer, "sentNanos", CD_long);
    code.putfield(Mutation.type(timer), "renewedNanos", CD_long).return_();
  }

  static void copyInAnyEpoch(CodeBuilder code, InvokeInstruction call) {
    ClassDesc optional = ClassDesc.of("java.util.Optional");
    ClassDesc command = call.typeSymbol().returnType();
    Mutation.field(
        code.with(call).aload(0), "shard.machine.register.RegisterMachine", "state", optional);
    code.invokestatic(
        Mutation.type("sim.mutants.BrokenCode"),
        "copyInAnyEpoch",
        MethodTypeDesc.of(command, command, optional));
  }
}
