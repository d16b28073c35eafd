package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.SplittingCluster.engineOf;

import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.sim.tests.SweepCase.Lag;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.Optional;

/**
 * Takes one node of a {@link SweepRun} down at the moment that its {@link Lag} names. The node
 * stays down until it needs a snapshot of the first shard.
 */
final class LaggingNode {

  private enum Stage {
    UP,
    DOWN,
    /** It is still down, while the others write until their logs lack what it has missed. */
    OUTRUN,
    BACK
  }

  /** After a fault, the moment to go down or to return may never come. */
  private static final int MILLIS_MAX = 5_000;

  /** When a node falls behind in an operation that copies no keys. */
  private static final int FALLS_BEHIND_MILLIS = 100;

  private final DirectedCluster cluster;
  private final SweepCase.Setting setting;
  private final SimNode node;
  private Stage stage;
  private long missedIndex;
  private boolean hasLagged;

  LaggingNode(DirectedCluster cluster, SweepCase.Setting setting) {
    this.cluster = cluster;
    this.setting = setting;
    stage = setting.lag() == Lag.NONE ? Stage.BACK : Stage.UP;
    node =
        cluster.others(cluster.leader()).stream()
            .filter(other -> other != cluster.leaderOf(ShardDescriptor.META))
            .filter(other -> cluster.isPlaced(cluster.shard(), other))
            .findFirst()
            .orElseThrow();
  }

  SimNode node() {
    return node;
  }

  /** Whether the node went down and came back at the intended moments. */
  boolean hasLagged() {
    return hasLagged;
  }

  boolean isBack() {
    return stage == Stage.BACK;
  }

  boolean mustStayDown(SimNode asked) {
    return asked == node && (stage == Stage.DOWN || stage == Stage.OUTRUN);
  }

  /** Called once in each millisecond since the operation began. */
  void advance(int millis, SweepClient client) {
    if (millis >= MILLIS_MAX) {
      stage = Stage.BACK;
    } else if (stage == Stage.UP && isTimeToGoDown(millis)) {
      cluster.kill(node);
      stage = Stage.DOWN;
    } else if (stage == Stage.DOWN && hasMissedEnough() && leader().isPresent()) {
      missedIndex = leader().orElseThrow().status().last();
      stage = Stage.OUTRUN;
    } else if (stage == Stage.OUTRUN && !needsSnapshot()) {
      client.sendProbe(0);
    } else if (stage == Stage.OUTRUN) {
      stage = Stage.BACK;
      hasLagged = true;
      cluster.boot(node);
    }
  }

  private boolean isTimeToGoDown(int millis) {
    if (setting.lag() == Lag.FALLS_BEHIND) {
      return setting.operation().copiesKeys()
          ? copyKeys(List.of(node))
          : millis >= FALLS_BEHIND_MILLIS;
    }
    // No merge is decided while a node is down.
    return setting.operation() != SweptOperation.MERGE
        || cluster.map().shards().stream().anyMatch(shard -> shard.phase() == ShardPhase.FROZEN);
  }

  private boolean needsSnapshot() {
    return leader().filter(leader -> leader.status().base() > missedIndex).isPresent();
  }

  private Optional<RaftReplica> leader() {
    return cluster.leading(cluster.shard()).map(cluster::replica);
  }

  private boolean hasMissedEnough() {
    return setting.lag() == Lag.FALLS_BEHIND
        || !setting.operation().copiesKeys()
        || copyKeys(cluster.others(node));
  }

  private static boolean copyKeys(List<SimNode> nodes) {
    return nodes.stream()
        .allMatch(
            each ->
                SweepRun.dataReplicas(each).stream()
                    .anyMatch(replica -> engineOf(replica).isTransferring()));
  }
}
