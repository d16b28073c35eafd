package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.backup.RecoveryPlan;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.ShardLoss;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import dev.kvorum.kvnode.node.NodeComponents;
import dev.kvorum.kvnode.shard.machine.PartitionLocks;
import dev.kvorum.kvnode.sim.faults.RecoverySteps;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs {@code kv keyspaces recover --from-survivors} for the first keyspace of a directed cluster,
 * through one node after the other, and again whenever it has failed or was killed with its node.
 * It never gives up hashes, so it waits while a survivor is refused.
 */
final class RecoveryCommand {

  private static final long PAUSE_NANOS = 50 * MILLI;

  private final DirectedCluster cluster;
  private final List<PartitionLocks> saved = new ArrayList<>();

  /** After a kill, the nodes that are left may have a map from before the fence. */
  private long fencedAtVersion = Long.MAX_VALUE;

  private int calls;

  RecoveryCommand(DirectedCluster cluster) {
    this.cluster = cluster;
    callLater();
  }

  /**
   * Takes nodes away for good. Their machines come back with empty disks.
   *
   * @param cutOff nodes whose links work again as soon as the others are gone
   */
  static void loseDisks(DirectedCluster cluster, List<SimNode> lost, SimNode... cutOff) {
    List<Long> former = lost.stream().map(SimNode::id).toList();
    lost.forEach(cluster::kill);
    cluster.pass(500); // the others learn under the old ids that their connections broke
    List.of(cutOff).forEach(cluster::rejoin);
    lost.forEach(SimNode::wipe);
    lost.forEach(cluster::join);
    cluster.until(
        "they are replaced",
        () ->
            former.stream().allMatch(cluster.map()::isDead)
                && lost.stream().allMatch(node -> node.map().isPresent()));
  }

  boolean isDone() {
    ClusterState map = cluster.map();
    return map.version() >= fencedAtVersion
        && map.fencedShardsOf(ClusterState.DEFAULT_KEYSPACE).isEmpty();
  }

  List<PartitionLocks> saved() {
    return saved;
  }

  private void callLater() {
    cluster
        .context()
        .events()
        .after(
            PAUSE_NANOS,
            () -> {
              if (!isDone()) {
                cluster.node(calls++ % cluster.nodes().size()).serveAdmin(this::call);
                callLater();
              }
            });
  }

  private void call(NodeComponents core) {
    Keyspace keyspace = cluster.map().keyspace(ClusterState.DEFAULT_KEYSPACE).orElseThrow();
    var steps = new RecoverySteps(cluster.context(), core, keyspace);
    Optional<ShardLoss> loss =
        core.context()
            .map()
            .state()
            .flatMap(_ -> steps.loss(cluster.nodes(), _ -> NodeHealth.SOUND));
    if (loss.isEmpty() || !steps.fence(loss.get(), this::isGone)) {
      return;
    }
    fencedAtVersion = Math.min(fencedAtVersion, cluster.map().version());
    if (loss.get().shards().stream().allMatch(lost -> lost.phase() == ShardPhase.REPLACING)) {
      return;
    }
    RecoveryPlan plan = steps.plan(loss.get());
    if (plan.isFinal()
        && plan.parts().stream().allMatch(part -> part.source().isPresent())
        && steps.choose(plan)) {
      steps.save(page -> saved.addAll(page.locks())).ifPresent(steps::send);
    }
  }

  private boolean isGone(long id) {
    return cluster.nodes().stream().noneMatch(node -> node.id() == id);
  }
}
