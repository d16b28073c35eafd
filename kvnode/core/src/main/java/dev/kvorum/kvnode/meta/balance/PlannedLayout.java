package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Operation.Move;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The nodes of all data replicas after the moves that are under way. */
final class PlannedLayout {

  private final FailureDomains domains;
  private final Map<Long, Set<Long>> nodesOfShard = new HashMap<>();
  private final Map<Long, Integer> load = new HashMap<>();

  PlannedLayout(ClusterState state, Map<Long, NodeInfo> nodes) {
    domains = new FailureDomains(nodes, state.topology());
    Map<Long, Move> moves = state.moves().collect(Collectors.toMap(Move::shard, move -> move));
    for (ShardDescriptor shard : state.shards()) {
      boolean lives = shard.phase() != ShardPhase.FROZEN && shard.phase() != ShardPhase.ABSORBED;
      if (lives && !shard.isMeta()) {
        Set<Long> planned = planned(shard, Optional.ofNullable(moves.get(shard.id())));
        nodesOfShard.put(shard.id(), planned);
        planned.forEach(node -> load.merge(node, 1, Integer::sum));
      }
    }
  }

  private static Set<Long> planned(ShardDescriptor shard, Optional<Move> move) {
    Set<Long> planned = new TreeSet<>();
    shard.replicas().stream()
        .filter(place -> place.standing() != IntendedRole.LEAVING)
        .map(Placement::node)
        .forEach(planned::add);
    move.ifPresent(
        moving -> {
          planned.remove(moving.from());
          planned.add(moving.to());
        });
    return planned;
  }

  Set<Long> nodesOf(ShardDescriptor shard) {
    return nodesOfShard.getOrDefault(shard.id(), Set.of());
  }

  /** How many replicas a node will have. */
  int load(long node) {
    return load.getOrDefault(node, 0);
  }

  FailureDomains domains() {
    return domains;
  }

  /** The lower it is, the less fails with a zone or a machine. */
  int crowding(Collection<Long> chosen) {
    return domains.crowding(chosen);
  }

  /** The crowding of a shard after a replica has moved. */
  int crowding(ShardDescriptor shard, long from, long to) {
    Set<Long> moved = new TreeSet<>(nodesOf(shard));
    moved.remove(from);
    moved.add(to);
    return crowding(moved);
  }
}
