package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Sends steps of transactions once more, as late copies would arrive: at any time, and often just
 * after an abort or a split.
 */
final class StepReplays {
  private static final int RECENT_MAX = 12;

  private record Sent(long keyspace, TransactionStep step) {}

  private final SimContext context;
  private final List<SimNode> nodes;
  private final SplittableRandom random;
  private final Deque<Sent> recentDecisions = new ArrayDeque<>();
  private final Set<Long> shards = new HashSet<>();

  StepReplays(SimContext context, List<SimNode> nodes, SplittableRandom random) {
    this.context = context;
    this.nodes = nodes;
    this.random = random;
  }

  void begin() {
    context.history().keys().transactions().onStep(this::applied);
  }

  private void applied(long shard, TransactionStep step) {
    context
        .history()
        .newestMap()
        .filter(_ -> context.hasRequests())
        .flatMap(map -> map.shard(shard).flatMap(found -> map.keyspace(found.keyspace())))
        .ifPresent(keyspace -> applied(shard, new Sent(keyspace.id(), step)));
  }

  private void applied(long shard, Sent sent) {
    if (shards.add(shard)) {
      recentDecisions.forEach(each -> sendWithin(50 * MILLI, each));
    }
    if (sent.step() instanceof TransactionStep.Resolve(AttemptId attempt)) {
      context
          .history()
          .keys()
          .transactions()
          .takeHeldUp(attempt)
          .ifPresent(decide -> sendWithin(300 * MILLI, new Sent(sent.keyspace(), decide)));
    }
    if (sent.step() instanceof TransactionStep.Decide decide
        && decide.operations().getFirst() instanceof Command.Add) {
      recentDecisions.add(sent);
      if (recentDecisions.size() > RECENT_MAX) {
        recentDecisions.remove();
      }
    }
    if (random.nextInt(5) == 0) {
      sendWithin(
          random.nextInt(500) == 0 ? 60 * SECOND : random.nextBoolean() ? 4 * SECOND : 100 * MILLI,
          sent);
    }
  }

  private void sendWithin(long nanos, Sent sent) {
    SimNode node = nodes.get(random.nextInt(nodes.size()));
    context
        .events()
        .after(
            context.heldRequests().hold(random.nextLong(nanos)),
            () ->
                node.serveAdmin(
                    core ->
                        core.router()
                            .send(
                                sent.keyspace(),
                                sent.step(),
                                node.clock().nanos() + SECOND,
                                _ -> {})));
  }
}
