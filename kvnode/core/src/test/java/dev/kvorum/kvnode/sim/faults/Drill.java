package dev.kvorum.kvnode.sim.faults;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.clients.MetaClient;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Drives a healed cluster at the end of a run.
 *
 * @param subject what a failure shows
 */
record Drill(
    SimContext context, List<SimNode> nodes, SplittableRandom random, Supplier<Object> subject) {

  private static final long TIMEOUT_NANOS = 120 * SECOND;

  void repeat(Supplier<MetaCommand> command, BooleanSupplier hasEffect) {
    until(
        "meta takes " + command.get(),
        () -> {
          if (hasEffect.getAsBoolean()) {
            return true;
          }
          MetaClient.propose(MetaClient.someNode(nodes, random), command.get());
          return false;
        });
  }

  void until(String what, BooleanSupplier holds) {
    long deadline = context.now() + context.scenario().withTimeForCopies(TIMEOUT_NANOS);
    while (!holds.getAsBoolean()) {
      SimFailure.check(context.now() < deadline, "it never comes to this: " + what, subject.get());
      context.events().runUntil(context.now() + 100 * MILLI);
    }
  }
}
