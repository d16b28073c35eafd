package dev.kvorum.kvnode.sim.mutants;

import static java.lang.constant.ConstantDescs.CD_boolean;
import static java.lang.constant.ConstantDescs.CD_long;
import static java.lang.constant.ConstantDescs.CD_void;

import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;

/** The changes of the {@link Mutant}s that confuse the requests in flight. */
final class InFlightMutations {

  private static final String READS = "shard.replica.PendingReads";

  private InFlightMutations() {}

  static Mutation wrongAppend() {
    var type = MethodTypeDesc.of(CD_void, Mutation.type("raft.FollowerProgress"), CD_long, CD_long);
    return Mutation.replaces(
        "raft.Replication",
        "appended",
        "raft.FollowerProgress.appended",
        (code, _) ->
            code.invokestatic(Mutation.type("raft.WrongAppendCredited"), "appended", type));
  }

  static Mutation wrongRead() {
    var type = MethodTypeDesc.of(CD_boolean, Mutation.type(READS), CD_long);
    return Mutation.replaces(
        READS,
        "ready",
        READS + ".isInFlight",
        (code, _) ->
            code.invokestatic(
                Mutation.type("shard.replica.WrongReadCredited"), "isInFlight", type));
  }

  static Mutation olderIndex() {
    String shard = "shard.route.LocalShard";
    var proven = Mutation.type(shard + "$ReadPermission$Proven");
    var replica = Mutation.type("shard.replica.RaftReplica");
    var clock = Mutation.type("clock.Clock");
    return Mutation.replaces(
        shard,
        "readGroup",
        shard + ".requestPermission",
        (code, call) -> {
          Mutation.field(code.aload(0), shard, "replica", replica);
          Mutation.field(code.aload(0), shard, "clock", clock);
          code.invokestatic(
                  Mutation.type("sim.mutants.BrokenCode"),
                  "hasRecentIndex",
                  MethodTypeDesc.of(ConstantDescs.CD_boolean, replica, clock))
              .ifThenElse(
                  recent ->
                      recent
                          .pop2()
                          .pop2()
                          .getstatic(proven, "UNLIMITED", proven)
                          .checkcast(Mutation.type(shard + "$ReadPermission")),
                  old -> old.with(call));
        });
  }
}
