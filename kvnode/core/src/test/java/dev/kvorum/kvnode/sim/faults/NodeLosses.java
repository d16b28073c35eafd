package dev.kvorum.kvnode.sim.faults;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.sim.Exclusion;
import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.clients.LeaderlessClients;
import dev.kvorum.kvnode.sim.clients.LossClient;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * Decides which nodes may lose their data for good. Kvorum promises nothing for a shard that has
 * lost its majority, so each shard must keep one, but for those that {@link LossAdministrator}
 * gives up.
 */
final class NodeLosses {

  private final SimContext context;
  private final Set<SimNode> machines = new HashSet<>();

  /** A machine that joins again has another id, and is sound under that one. */
  private final Set<Long> ids = new HashSet<>();

  NodeLosses(SimContext context) {
    this.context = context;
  }

  boolean isEmpty() {
    return machines.isEmpty();
  }

  boolean contains(SimNode node) {
    return machines.contains(node);
  }

  boolean hasId(long node) {
    return ids.contains(node);
  }

  /** Counts a node as lost from now on, or returns false if the cluster needs it. */
  boolean tryLose(SimNode victim) {
    boolean may =
        (contains(victim) || machines.size() < machinesMax())
            && !awaitsKeyspace()
            && context.history().newestMap().stream().allMatch(map -> spares(map, victim.id()));
    if (may) {
      machines.add(victim);
      ids.add(victim.id());
    }
    return may;
  }

  /** A minority of the replicas of any shard that the run may yet make. */
  private int machinesMax() {
    Scenario scenario = context.scenario();
    if (!Exclusion.allowsLostNode(scenario.faults())) {
      return 0;
    }
    int replicas = scenario.shape().replicationFactor();
    return ((scenario.has(Feature.ZONES) ? Math.min(replicas, 3) : replicas) - 1) / 2;
  }

  /**
   * Whether the keyspace of the usual clients is yet to be made. That needs a live node for each
   * replica, and without it the run proves nothing.
   */
  private boolean awaitsKeyspace() {
    return context.scenario().isMostlyLeaderless()
        && context
            .history()
            .newestMap()
            .filter(map -> map.keyspace(LeaderlessClients.NAME).isPresent())
            .filter(map -> !map.isFounding(LeaderlessClients.NAME))
            .isEmpty();
  }

  private boolean spares(ClusterState map, long victim) {

    return map.shards().stream()
        .filter(
            shard ->
                shard.placeOn(victim).isPresent() && !shard.keyspace().startsWith(LossClient.NAME))
        .allMatch(shard -> keepsMajority(shard, node -> node == victim || ids.contains(node)));
  }

  /**
   * Whether the sound voters are a majority, however the shard's changes turn out. A replica that
   * is about to get or lose its vote counts as a voter only if it is lost.
   */
  static boolean keepsMajority(ShardDescriptor shard, LongPredicate isLost) {
    int soundMinusLost = 0;
    for (Placement place : shard.replicas()) {
      boolean isChanging =
          shard.change().equals(new ShardChange.Promote(place.replica()))
              || shard.change().equals(new ShardChange.Leave(place.replica(), IntendedRole.VOTER));
      if (isLost.test(place.node())) {
        soundMinusLost -= isChanging || place.standing() != IntendedRole.LEAVING ? 1 : 0;
      } else {
        soundMinusLost += !isChanging && place.standing() == IntendedRole.VOTER ? 1 : 0;
      }
    }
    return soundMinusLost > 0;
  }
}
