package dev.kvorum.kvnode.sim.faults;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.ComparisonCommand;
import dev.kvorum.kvnode.meta.Replacement;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardComparison;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.status.ComparisonSummary;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import dev.kvorum.kvnode.sim.clients.ComparisonClient;
import dev.kvorum.kvnode.sim.world.SimNetwork;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * Ends a run: damages one replica of the healed cluster. A comparison must name it, and its
 * replacement must repair it. If its node is cut off, no comparison may call the shard equal.
 */
public final class DamageDrill {

  private final SimContext context;
  private final List<SimNode> nodes;
  private final SimNetwork network;
  private final SplittableRandom random;
  private final ConvergenceChecker convergence;
  private final Drill drill;
  private long shardId;

  public DamageDrill(
      SimContext context, List<SimNode> nodes, SimNetwork network, SplittableRandom random) {
    this.context = context;
    this.nodes = nodes;
    this.network = network;
    this.random = random;
    drill = new Drill(context, nodes, random, this::shard);
    convergence = new ConvergenceChecker(context, nodes);
  }

  public void run() {
    List<ShardDescriptor> shards =
        map().shards().stream()
            .filter(
                shard -> ComparisonSummary.isComparable(map(), shard) && shard.voters().size() > 2)
            .toList();
    if (shards.isEmpty() || !map().operations().isEmpty()) {

      return;
    }
    shardId = shards.get(random.nextInt(shards.size())).id();
    drill.until("the shard has converged", () -> convergence.missing(shardId).isEmpty());
    Placement victim = shard().voters().get(random.nextInt(shard().voters().size()));
    SimNode node =
        nodes.stream().filter(each -> each.id() == victim.node()).findFirst().orElseThrow();
    context.history().allowSuspects();
    DamagedRow.in(node.replica(shardId).orElseThrow(), random)
        .ifPresent(
            row -> {
              if (random.nextInt(3) == 0 && metaOutlives(node)) {
                compareWithout(node, victim);
              } else {
                findAndRepair(victim, row);
              }
            });
  }

  /** Meta has only two voters if all but two nodes are being drained. */
  private boolean metaOutlives(SimNode node) {
    List<Long> voters = map().shard(ShardDescriptor.META).orElseThrow().votingNodes();
    return voters.size() > 2 || !voters.contains(node.id());
  }

  private void compareWithout(SimNode node, Placement victim) {
    for (SimNode other : nodes) {
      if (other != node) {
        network.cutBothWays(node, other);
        network.disconnect(node, other);
      }
    }
    long round = request();
    BooleanSupplier isMoved =
        () -> shard().place(victim.replica()).isEmpty() || map().moveOf(shardId).isPresent();
    drill.until(
        "the shard has had its turn",
        () -> comparison().triedRound() >= round || isMoved.getAsBoolean());
    SimFailure.check(
        comparison().round() < round || isMoved.getAsBoolean(),
        "a silent voter leaves the result as it was (safety rule C9)",
        shard());
    context.totals().count("comparisons with a silent voter");
  }

  private void findAndRepair(Placement victim, DamagedRow row) {
    long round = request();
    drill.until("the shard is compared", () -> comparison().round() >= round);
    if (shard().suspects().isEmpty()) {
      drill.until("the shard has converged", () -> convergence.missing(shardId).isEmpty());
    }
    if (convergence.isEqual(shardId)) {
      return; // the row has expired or was written again meanwhile
    }
    SimFailure.check(
        shard().suspects().equals(List.of(victim)),
        "the damaged replica is the suspect",
        row,
        shard());
    SimFailure.check(row.isNamedBy(comparison().keys()), "the damaged row is named", row, shard());
    context.totals().count("damage found: " + row.key().kind());
    context.totals().count("damage found: " + row.how());
    if (Replacement.obstacle(map(), shard(), victim).isEmpty()) {
      drill.repeat(
          () -> ComparisonClient.replace(shard(), victim, context),
          () -> shard().suspects().isEmpty());
      drill.until("the shard is compared again", () -> !comparison().outdated());
      SimFailure.check(shard().suspects().isEmpty(), "a replacement ends the suspicion", shard());
      drill.until("the shard has converged again", () -> convergence.missing(shardId).isEmpty());
      convergence.check(shardId);
      context.totals().count("suspects replaced");
    }
  }

  /** Returns a round that has begun after the call. */
  private long request() {
    long round = map().comparisonRound() + 1;
    drill.repeat(ComparisonCommand.Requested::new, () -> map().comparisonRound() >= round);
    return round;
  }

  private ClusterState map() {
    return ConvergenceChecker.newestMap(nodes);
  }

  private ShardDescriptor shard() {
    return map().shard(shardId).orElseThrow();
  }

  private ShardComparison comparison() {
    return shard().comparison();
  }
}
