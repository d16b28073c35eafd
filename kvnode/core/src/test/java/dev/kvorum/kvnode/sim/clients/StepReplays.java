package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.SplittableRandom;

/** Sends steps of transactions that were carried out once more, as late copies would arrive. */
record StepReplays(SimContext context, List<SimNode> nodes, SplittableRandom random) {
  void begin() {
    context.history().keys().transactions().onStep(this::replayLater);
  }

  private void replayLater(long shard, TransactionStep step) {
    if (!context.hasRequests()
        || random.nextInt(step instanceof TransactionStep.Decide ? 2 : 5) > 0) {
      return;
    }
    long delayMax =
        random.nextInt(500) == 0 ? 60 * SECOND : random.nextBoolean() ? 4 * SECOND : 100 * MILLI;
    context
        .history()
        .newestMap()
        .flatMap(map -> map.shard(shard).flatMap(found -> map.keyspace(found.keyspace())))
        .ifPresent(
            keyspace ->
                context
                    .events()
                    .after(
                        context.heldRequests().hold(random.nextLong(delayMax)),
                        () -> send(keyspace.id(), step)));
  }

  private void send(long keyspace, TransactionStep step) {
    SimNode node = nodes.get(random.nextInt(nodes.size()));
    node.serveAdmin(core -> core.router().send(keyspace, step, node.clock().nanos() + SECOND));
  }
}
