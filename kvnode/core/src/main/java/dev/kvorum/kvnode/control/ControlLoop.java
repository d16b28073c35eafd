package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.meta.balance.BalancerLimits;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.shard.replica.context.Contradictions;
import dev.kvorum.kvnode.shard.route.NodeContext;

/**
 * The control work of a node at every tick: it reconciles the shards that it leads, coordinates
 * operations if it leads meta, lets nodes join, raises the feature level, and follows the map.
 */
public final class ControlLoop {

  private final ClusterMap map;
  private final ShardReconciler shardReconciler;
  private final EpochFollower epochFollower;
  private final OperationCoordinator operationCoordinator;
  private final JoinCoordinator joinCoordinator;
  private final FeatureLevelUpgrade levels;
  private final ClusterMapFollower follower;

  /**
   * @param joinQueue the requests of nodes that want to join
   */
  public ControlLoop(
      NodeContext nodeContext,
      NodeReporter nodeReporter,
      JoinQueue joinQueue,
      FeatureLevelUpgrade levels,
      BalancerLimits balancerLimits,
      Contradictions contradictions) {
    map = nodeContext.map();
    shardReconciler = new ShardReconciler(nodeContext);
    epochFollower = new EpochFollower(nodeContext, contradictions);
    operationCoordinator = new OperationCoordinator(nodeContext, nodeReporter, balancerLimits);
    joinCoordinator = new JoinCoordinator(joinQueue, nodeContext);
    this.levels = levels;
    follower = new ClusterMapFollower(nodeContext);
  }

  /**
   * On the replica thread. Nothing is proposed below the floor, where commands of meta have other
   * effects.
   */
  public void tick(long now) {
    if (!map.isBelowFloor()) {
      shardReconciler.tick(now);
      epochFollower.tick(now);
      operationCoordinator.tick(now);
      joinCoordinator.tick();
      levels.tick(now);
    }
    follower.tick(now);
  }
}
