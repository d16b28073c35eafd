package dev.kvorum.kvnode.sim;

import static java.lang.constant.ConstantDescs.CD_boolean;
import static java.lang.constant.ConstantDescs.CD_long;
import static java.lang.constant.ConstantDescs.CD_void;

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
}
