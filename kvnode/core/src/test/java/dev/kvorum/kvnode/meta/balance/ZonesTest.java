package dev.kvorum.kvnode.meta.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.meta.SetTopology;
import dev.kvorum.kvnode.meta.nodes.Topology;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.status.ReplicationProgress;
import dev.kvorum.kvnode.meta.status.Survival;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ZonesTest {

  /** One node for each machine, named as "zone:machine". */
  private static ModelCluster cluster(int replicas, boolean spreads, String... machines) {
    var cluster =
        new ModelCluster(
            new BalancerFixture(machines.length, replicas, 6).state, new SplittableRandom(1));
    Map<String, String> zones = new HashMap<>();
    for (int i = 0; i < machines.length; i++) {
      cluster.commit(new NodeCommand.NodeBooted(100 + i, 1, "h:" + i, machines[i]));
      zones.put(machines[i], machines[i].split(":")[0]);
    }
    cluster.commit(new SetTopology(new Topology(zones, spreads)));
    return atRest(cluster);
  }

  private static ModelCluster atRest(ModelCluster cluster) {
    for (int i = 0; i < 2_000 && (i < 5 || !cluster.isQuiet()); i++) {
      cluster.tick();
    }
    assertTrue(cluster.isQuiet());
    return cluster;
  }

  private static Survival survival(ModelCluster cluster) {
    return Survival.of(cluster.state(), cluster.up::contains, (_, _) -> true, false);
  }

  private static int metaVoters(ModelCluster cluster) {
    return cluster.state().shard(ShardDescriptor.META).orElseThrow().voters().size();
  }

  @Test
  void fiveNodesInThreeZonesSurviveOneOnlyIfReplicasAreSpreadOverThem() {
    String[] machines = {"a:1", "a:2", "b:1", "b:2", "c:1"};
    assertEquals(
        new Survival(
            Survival.Failure.MACHINE,
            "shard 1 of default needs 2 voters, and 2 of the 3 that answer are in zone a"),
        survival(cluster(3, false, machines)));
    ModelCluster spread = cluster(3, true, machines);
    assertEquals(new Survival(Survival.Failure.ZONE, ""), survival(spread));
    assertEquals(5, metaVoters(spread));
  }

  @Test
  void metaHasThreeVotersWhereOneZoneWouldHaveTheMajorityOfFive() {
    ModelCluster cluster = cluster(3, true, "a:1", "a:2", "a:3", "b:1", "c:1");
    assertEquals(Survival.Failure.ZONE, survival(cluster).failure());
    assertEquals(3, metaVoters(cluster));
  }

  @Test
  void withinTooFewZonesReplicasAreSpreadOverMachines() {
    ModelCluster cluster = cluster(3, true, "a:1", "a:1", "a:2", "a:2", "b:1");
    assertEquals(Survival.Failure.MACHINE, survival(cluster).failure());
  }

  @Test
  void machinesWithoutZonesAreNoZones() {
    assertEquals(
        new Survival(Survival.Failure.MACHINE, "the machine of node 0 is in no known zone"),
        survival(cluster(3, true, ":1", ":2", ":3")));
  }

  @Test
  void theSettingOfANodeIsAZoneOnlyOutsideKubernetesAndWithoutATopology() {
    var cluster = new BalancerFixture(3, 3, 1);
    assertEquals(
        new Survival(Survival.Failure.NODE, "node 0 has no setting 'zone'"),
        Survival.of(cluster.state, _ -> true, (_, _) -> true, false));
    IntStream.range(0, 3)
        .forEach(i -> cluster.does(new NodeCommand.NodeBooted(100 + i, 1, "h:1", "z" + i)));
    assertEquals(
        Survival.Failure.ZONE,
        Survival.of(cluster.state, _ -> true, (_, _) -> true, false).failure());
    assertEquals(
        Survival.Failure.MACHINE,
        Survival.of(cluster.state, _ -> true, (_, _) -> true, true).failure());
    assertEquals(
        new Survival(Survival.Failure.NOTHING, "2 of the 3 voters of the meta shard answer"),
        Survival.of(cluster.state, node -> node != 101, (_, _) -> true, false));
    assertEquals(
        new Survival(
            Survival.Failure.NOTHING, "2 of the 3 voters of the meta shard have caught up"),
        Survival.of(cluster.state, _ -> true, (_, voter) -> voter.node() != 101, false));
  }

  @Test
  void noReplicaMovesToAMachineWhoseZoneIsUnknown() {
    ModelCluster cluster = cluster(3, true, "a:1", "b:1", "c:1");
    cluster.commit(new NodeCommand.NodeJoined(200, 3, 1, "h:9", "a:2"));
    cluster.start(200);
    List<ShardDescriptor> before = cluster.state().shardsOf(ClusterState.DEFAULT_KEYSPACE);
    assertEquals(before, atRest(cluster).state().shardsOf(ClusterState.DEFAULT_KEYSPACE));
    assertEquals(
        "replicas are spread once the topology lists the machine of node 3",
        cluster.plan().waiting().getFirst().why());
  }

  @Test
  void shardsFollowTheReplicationFactorAndKeepTheirZones() {
    ModelCluster cluster = cluster(1, true, "a:1", "a:2", "b:1", "b:2", "c:1");
    assertEquals(
        new Survival(Survival.Failure.NOTHING, "shard 1 of default has only one voter"),
        survival(cluster));
    for (int replicas : new int[] {5, 3, 1, 3}) {
      cluster.commit(new KeyspaceCommand.SetReplicationFactor(Keyspace.FIRST, replicas));
      Keyspace keyspace = cluster.state().keyspace(Keyspace.FIRST).orElseThrow();
      assertEquals(6, ReplicationProgress.pendingShards(cluster.state(), keyspace));
      for (int i = 0;
          i < 2_000 && ReplicationProgress.pendingShards(cluster.state(), keyspace) > 0;
          i++) {
        cluster.tick();
      }
      for (ShardDescriptor shard : atRest(cluster).state().shardsOf(keyspace.name())) {
        assertEquals(replicas, shard.replicas().size());
      }
      assertEquals(
          replicas == 1 ? Survival.Failure.NOTHING : Survival.Failure.ZONE,
          survival(cluster).failure());
    }
  }

  @Test
  void aLowerFactorRemovesTheSilentReplicaFirst() {
    var cluster =
        new BalancerFixture(5, 5, 1)
            .does(new KeyspaceCommand.SetReplicationFactor(Keyspace.FIRST, 3));
    cluster.silent.add(103L);
    BalancerStep step =
        RepairPlanner.next(
                new BalancerContext(cluster.state, cluster.observation(), BalancerFixture.RULES))
            .orElseThrow();
    cluster.does(((BalancerStep.Commit) step).command());
    assertEquals(List.of(100L, 101L, 102L, 104L), cluster.shard(1).votingNodes());
  }
}
