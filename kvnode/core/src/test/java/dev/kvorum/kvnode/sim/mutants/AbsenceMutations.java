package dev.kvorum.kvnode.sim.mutants;

import static java.lang.constant.ConstantDescs.CD_List;
import static java.lang.constant.ConstantDescs.CD_int;

import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Opcode;
import java.lang.constant.MethodTypeDesc;

/** Changes that make a node overlook that it or a peer was away. */
final class AbsenceMutations {

  private AbsenceMutations() {}

  static Mutation keepsOldWrites() {
    return Mutation.returns("clock.AbsenceWatch", "dropsWritesOf", false);
  }

  static Mutation trustsAReturningPeer() {
    return Mutation.returns("shard.route.ReturningPeers", "refusesWritesOf", false);
  }

  static Mutation writesToARestartedPeerAtOnce() {
    return Mutation.returns("shard.route.ReturningPeers", "awaitsAnswerOf", false);
  }

  static Mutation countsNoSleep() {
    return new Mutation(
        "clock.AbsenceWatch",
        "missedSince",
        new Mutation.Change.Body(code -> code.lconst_0().lreturn()));
  }

  static Mutation keepsTheDateFromBeforeASleep() {
    return new Mutation(
        "clock.ClusterClock", "addSleeps", new Mutation.Change.Body(CodeBuilder::return_));
  }

  static Mutation servesForwardsAtOnce() {
    return Mutation.returns("shard.route.ReturnCheck", "admitsForwarded", true);
  }

  static Mutation asksOnlyForAnOnlyReplica() {
    return new Mutation(
        "shard.route.ReturnCheck",
        "mayBeFencedUnnoticed",
        new Mutation.Change.Body(
            code -> {
              code.aload(2).invokeinterface(CD_List, "size", MethodTypeDesc.of(CD_int)).iconst_1();
              code.ifThenElse(Opcode.IF_ICMPEQ, CodeBuilder::iconst_1, CodeBuilder::iconst_0)
                  .ireturn();
            }));
  }
}
