package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.SetTopology;
import dev.kvorum.kvnode.meta.nodes.Topology;
import dev.kvorum.kvnode.meta.status.ReplicationProgress;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Changes the replication factor and the topology at random, without waiting for earlier changes.
 */
public final class ZoneClient {

  public static final Map<String, String> ZONES =
      Map.of("m0", "a", "m1", "a", "m2", "b", "m3", "b", "m4", "c");

  private final SimContext context;
  private final List<SimNode> nodes;
  private final SplittableRandom random;

  public ZoneClient(SimContext context, List<SimNode> nodes, SplittableRandom random) {
    this.context = context;
    this.nodes = nodes;
    this.random = random;
  }

  public void begin() {
    context
        .events()
        .after(
            random.nextLong(50 * MILLI, 2 * SECOND),
            () -> {
              if (context.hasFaults()) {
                SimNode node = MetaClient.someNode(nodes, random);
                node.after(node.shortly(), () -> node.map().ifPresent(map -> ask(node, map)));

                begin();
              }
            });
  }

  private void ask(SimNode node, ClusterState map) {
    Keyspace keyspace = map.keyspace(ClusterState.DEFAULT_KEYSPACE).orElseThrow();
    int replicas = keyspace.replicationFactor();
    int first = context.scenario().shape().replicationFactor();
    if (replicas != first
        && ReplicationProgress.pendingShards(map, keyspace)
            < map.shardsOf(keyspace.name()).size()) {
      context
          .totals()
          .count(replicas > first ? "shards with more replicas" : "shards with fewer replicas");
    }
    MetaCommand command =
        random.nextInt(4) == 0
            ? new SetTopology(new Topology(ZONES, random.nextInt(4) > 0))
            : new KeyspaceCommand.SetReplicationFactor(keyspace.id(), someFactor());
    context
        .trace()
        .note("operator", node.ordinal(), command.toString().hashCode(), () -> "wants " + command);
    MetaClient.propose(node, command);
  }

  /** A shard with one replica would be lost with its node. */
  private int someFactor() {
    return 1 + 2 * random.nextInt(context.scenario().mayLoseNodes() ? 1 : 0, 3);
  }
}
