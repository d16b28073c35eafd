package dev.kvorum.kvnode.sim.faults;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceValidation;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.meta.SetTopology;
import dev.kvorum.kvnode.meta.nodes.Topology;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.status.Survival;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.clients.ZoneClient;
import dev.kvorum.kvnode.sim.world.SimNetwork;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Ends a run: spreads the replicas of the healed cluster over the zones, and cuts off each zone in
 * turn. Every shard must take a write again within five seconds, and meta must have a leader.
 */
public final class ZoneDrill {

  private static final long OUTAGE_NANOS_MAX = 5 * SECOND;

  private static final Topology TOPOLOGY = new Topology(ZoneClient.ZONES, true);

  private final SimContext context;
  private final List<SimNode> nodes;
  private final SimNetwork network;
  private final SplittableRandom random;
  private final Drill drill;

  public ZoneDrill(
      SimContext context, List<SimNode> nodes, SimNetwork network, SplittableRandom random) {
    this.context = context;
    this.nodes = nodes;
    this.network = network;
    this.random = random;
    drill = new Drill(context, nodes, random, this::map);
  }

  public void run() {
    if (!canSurviveZone()) {
      return;
    }
    spread(random.nextBoolean() ? 3 : 5);
    for (String zone : new TreeSet<>(ZoneClient.ZONES.values())) {
      drill.until("the cluster survives a zone", () -> survivesZone());
      lose(zone);
    }
    drill.until(
        "the changes of these writes have expired",
        () -> new ConvergenceChecker(context, nodes).expired().isEmpty());
  }

  /**
   * The administrator may have removed nodes, and leaderless or loading keyspaces keep their
   * factor.
   */
  private boolean canSurviveZone() {
    return nodes.stream().allMatch(node -> map().node(node.id()).isPresent())
        && map().keyspaces().stream()
            .filter(each -> !each.isDropped() && each.replicationFactor() == 1)
            .allMatch(each -> KeyspaceValidation.replicationFactor(map(), each.id(), 3).isEmpty());
  }

  private void spread(int replicas) {
    for (SimNode node : nodes) {
      drill.repeat(
          () -> new NodeCommand.NodeUndrained(node.id()),
          () -> map().node(node.id()).orElseThrow().state().isUsable());
    }
    drill.repeat(() -> new SetTopology(TOPOLOGY), () -> map().topology().equals(TOPOLOGY));
    for (Keyspace keyspace : map().keyspaces()) {
      if (KeyspaceValidation.replicationFactor(map(), keyspace.id(), replicas).isEmpty()) {
        drill.repeat(
            () -> new KeyspaceCommand.SetReplicationFactor(keyspace.id(), replicas),
            () -> map().keyspace(keyspace.id()).orElseThrow().replicationFactor() == replicas);
      }
    }
  }

  private boolean survivesZone() {
    ClusterState map = map();
    return map.nodes().stream().allMatch(node -> node.state().isUsable())
        && ConvergenceChecker.unfinished(map).isEmpty()
        // On its way from three voters to five meta has four, and no operation shows that.
        && map.shard(ShardDescriptor.META).orElseThrow().voters().size()
            == ClusterState.META_VOTERS_MAX
        && coordinatorsView()
            .filter(
                seen ->
                    Survival.of(map, _ -> true, seen::isCaughtUp, true).failure()
                        == Survival.Failure.ZONE)
            .isPresent();
  }

  private Optional<ObservedCluster> coordinatorsView() {
    return nodes.stream().flatMap(node -> node.clusterView().stream()).findFirst();
  }

  private void lose(String zone) {
    List<SimNode> lost =
        nodes.stream()
            .filter(
                node ->
                    zone.equals(ZoneClient.ZONES.get(context.scenario().machine(node.ordinal()))))
            .toList();
    List<SimNode> left = nodes.stream().filter(node -> !lost.contains(node)).toList();
    for (SimNode one : lost) {
      for (SimNode other : left) {
        network.cutBothWays(one, other);
      }
    }
    long deadline = context.now() + OUTAGE_NANOS_MAX;
    for (ShardDescriptor shard : map().shardsOf(ClusterState.DEFAULT_KEYSPACE)) {
      while (!isWritten(shard, left.get(random.nextInt(left.size())), deadline)) {
        SimFailure.check(
            context.now() < deadline,
            "a shard takes writes within 5 s without zone " + zone,
            shard);
      }
    }
    while (left.stream()
        .noneMatch(
            node -> node.replica(ShardDescriptor.META).filter(RaftReplica::leads).isPresent())) {
      SimFailure.check(
          context.now() < deadline, "meta has a leader within 5 s without zone " + zone, map());
      context.events().runUntil(context.now() + 10 * MILLI);
    }
    for (SimNode one : lost) {
      for (SimNode other : left) {
        network.mendBothWays(one, other);
      }
    }
    context.events().runUntil(context.now() + SECOND);
    context.totals().count("zones lost");
  }

  private boolean isWritten(ShardDescriptor shard, SimNode at, long deadline) {
    byte[] key =
        IntStream.iterate(0, i -> i + 1)
            .mapToObj(i -> SimClient.bytes("zone" + i))
            .filter(each -> shard.range().contains(PartitionKey.hash(each)))
            .findFirst()
            .orElseThrow();
    var put = new Command.Put(key, key, Condition.ALWAYS, Optional.empty());
    List<Outcome.OfWrite> outcomes = new ArrayList<>();
    at.serve(
        store ->
            outcomes.add(
                store.write(
                    ClusterState.DEFAULT_KEYSPACE, put, at.clock().nanos() + OUTAGE_NANOS_MAX)));
    while (outcomes.isEmpty() && context.now() < deadline) {
      context.events().runUntil(context.now() + 10 * MILLI);
    }
    return outcomes.stream()
        .anyMatch(
            outcome -> outcome instanceof Outcome.Created || outcome instanceof Outcome.Replaced);
  }

  private ClusterState map() {
    return ConvergenceChecker.newestMap(nodes);
  }
}
