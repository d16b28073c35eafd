package dev.kvorum.kvnode.meta.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand.Create;
import dev.kvorum.kvnode.meta.KeyspaceCommand.Drop;
import dev.kvorum.kvnode.meta.KeyspaceCommand.SetQuota;
import dev.kvorum.kvnode.meta.KeyspaceCommand.ShardNodes;
import dev.kvorum.kvnode.meta.KeyspaceStep.Age;
import dev.kvorum.kvnode.meta.KeyspaceStep.Configure;
import dev.kvorum.kvnode.meta.KeyspaceStep.FoundAgain;
import dev.kvorum.kvnode.meta.KeyspaceStep.FreeName;
import dev.kvorum.kvnode.meta.KeyspaceStep.MarkFull;
import dev.kvorum.kvnode.meta.KeyspaceStep.Purge;
import dev.kvorum.kvnode.meta.NodeCommand.NodeDied;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The steps that follow an operator's requests about keyspaces. */
class KeyspaceProgressTest {
  private final BalancerFixture cluster = new BalancerFixture(4, 3, 1);

  private void create() {
    List<List<Long>> nodes =
        new InitialPlacement(cluster.state, _ -> true).choose(1, 3).orElseThrow();
    cluster.does(
        new Create(
            "orders",
            EngineKind.MEMORY,
            nodes.stream().map(ShardNodes::new).toList(),
            0,
            0,
            0,
            cluster.now));
  }

  @Test
  void aNewKeyspaceGoesWhereThereIsLeast() {
    create();
    assertTrue(cluster.shard(2).nodes().contains(103L), "the node without a replica gets one");
  }

  @Test
  void aShardWhoseFounderDiesIsFoundedElsewhere() {
    create();
    long dead = cluster.shard(2).nodes().getFirst();
    cluster.silent.add(dead);
    cluster.does(new NodeDied(dead, 0));
    FoundAgain again = cluster.next(FoundAgain.class);
    assertTrue(!again.nodes().contains(dead));
    assertEquals(3, new HashSet<>(again.nodes()).size());
  }

  @Test
  void aDropClosesFreesAgesAndDeletes() {
    create();
    cluster.reaches(2).does(new Drop(1, 1, cluster.now));
    cluster.next(new Configure(1, List.of(2L)));
    cluster.assertNoStep();
    cluster.reaches(2).next(new FreeName(1));
    cluster.assertNoStep();
    cluster.hourOver.add(1L);
    cluster.next(new Age(1, 1)).next(new Purge(1, cluster.now));
  }

  @Test
  void aShardWithoutAMajorityCannotBeClosed() {
    create();
    cluster.reaches(2);
    cluster.shard(2).replicas().stream()
        .limit(2)
        .forEach(place -> cluster.behind.add(place.replica()));
    cluster.does(new Drop(1, 1, cluster.now)).assertNoStep();
    cluster.assertBlocked("a majority of its replicas");
  }

  @Test
  void aQuotaCountsAllReplicas() {
    cluster.bytes = 1_000;
    cluster.does(new SetQuota(Keyspace.FIRST, 2_999));
    cluster.next(new MarkFull(Keyspace.FIRST, true)).assertNoStep();
    cluster.bytes = 900;
    cluster.next(new MarkFull(Keyspace.FIRST, false)).assertNoStep();
    cluster.bytes = 2_000;
    cluster.next(new MarkFull(Keyspace.FIRST, true));
    cluster.untold.add(cluster.shard(1).replicas().getFirst().replica());
    cluster.does(new SetQuota(Keyspace.FIRST, 20_000)).assertNoStep();
    assertFalse(cluster.state.keyspace(Keyspace.FIRST).orElseThrow().full());
  }

  @Test
  void aMajorityMakesRoomInAFullKeyspace() {
    fill();
    cluster.untold.add(replica(0));
    cluster.assertNoStep();
    cluster.bytesByReplica.put(replica(1), 10L);
    cluster.assertNoStep();
    cluster.bytesByReplica.put(replica(2), 10L);
    cluster.next(new MarkFull(Keyspace.FIRST, false)).assertNoStep();
  }

  @Test
  void aShardOfUnknownSizeMakesNoRoom() {
    fill();
    cluster.bytes = 10;
    cluster.withoutLeader.add(1L);
    cluster.assertNoStep();
    cluster.withoutLeader.clear();
    cluster.untold.addAll(List.of(replica(0), replica(1)));
    cluster.assertNoStep();
  }

  @Test
  void oneLargeReplicaFillsNoKeyspaceWhicheverNodeStops() {
    cluster.bytes = 10;
    cluster.bytesByReplica.put(replica(0), 5_000L);
    cluster.does(new SetQuota(Keyspace.FIRST, 2_999)).assertNoStep();
    for (int stopped = 0; stopped < 3; stopped++) {
      cluster.untold.clear();
      cluster.untold.add(replica(stopped));
      cluster.assertNoStep();
    }
  }

  @Test
  void aQuotaHoldsWhileANodeIsDown() {
    cluster.untold.add(replica(0));
    fill();
  }

  private void fill() {
    cluster.bytes = 1_000;
    cluster.does(new SetQuota(Keyspace.FIRST, 2_999));
    cluster.next(new MarkFull(Keyspace.FIRST, true));
  }

  private long replica(int index) {
    return cluster.shard(1).replicas().get(index).replica();
  }
}
