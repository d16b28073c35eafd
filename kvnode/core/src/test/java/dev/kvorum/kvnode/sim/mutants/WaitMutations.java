package dev.kvorum.kvnode.sim.mutants;

import java.lang.classfile.CodeBuilder;

/**
 * Changes that strand waiters, or let a repeated wait take effect in another way than the first.
 */
final class WaitMutations {

  private static final String LINES = "shard.replica.line.";

  private WaitMutations() {}

  static Mutation missesWrites() {
    return doesNothing(LINES + "KeyLines", "noteWrite");
  }

  static Mutation keepsOutdatedLines() {
    return doesNothing(LINES + "KeyLines", "dropIfOutdated");
  }

  static Mutation keepsSilentNodes() {
    return Mutation.returns(LINES + "LineSession", "isSilent", false);
  }

  static Mutation sleepsOnWithoutAPlace() {
    return doesNothing("shard.route.LinePlace", "lose");
  }

  static Mutation letsARepeatWait() {
    return Mutation.returnsEmpty("shard.route.Router", "callIfRepeat");
  }

  static Mutation leavesNoGap() {
    return Mutation.returns(LINES + "PollerGaps", "isDue", false);
  }

  private static Mutation doesNothing(String owner, String method) {
    return new Mutation(owner, method, new Mutation.Change.Body(CodeBuilder::return_));
  }
}
