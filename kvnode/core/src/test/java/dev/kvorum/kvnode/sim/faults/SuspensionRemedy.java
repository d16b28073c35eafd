package dev.kvorum.kvnode.sim.faults;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.function.Consumer;

/**
 * The administrator who follows {@code docs/operate/troubleshooting.md} when the only voter of meta
 * needs the admission of a node whose join needs that voter.
 */
record SuspensionRemedy(SimContext context, List<SimNode> nodes) {

  void apply(Consumer<SimNode> start) {
    for (SimNode node : nodes) {
      if (waitsForNewcomer(node)) {
        node.die(node.disk()::kill);
        node.disk().faults().repair();
        node.disk().list("").stream()
            .filter(name -> name.startsWith("suspended-"))
            .forEach(node.disk()::delete);
        context.totals().count("suspensions ended by hand");
        start.accept(node);
      }
    }
  }

  private boolean waitsForNewcomer(SimNode node) {
    return node.isSuspended()
        && node.map().stream().anyMatch(map -> isOnlyVoter(map, node))
        && hasNewcomer();
  }

  private static boolean isOnlyVoter(ClusterState map, SimNode node) {
    return map.shard(ShardDescriptor.META).orElseThrow().votingNodes().equals(List.of(node.id()));
  }

  /** The voter's stored map may not have it yet. */
  private boolean hasNewcomer() {
    return nodes.stream().anyMatch(node -> node.runs() && node.map().isEmpty());
  }
}
