package dev.kvorum.kvnode.meta.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.meta.MemberCommand;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.meta.OperationCause;
import dev.kvorum.kvnode.meta.OperationCommand;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.meta.StepCompleted;
import dev.kvorum.kvnode.meta.nodes.NodeCapacity;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The balancer keeps within disks and heaps. Each replica has 100 bytes. */
class NodeRoomTest {
  private static final long AMPLE = 100_000;
  private static final long NEW = 103;

  private final BalancerFixture cluster = new BalancerFixture(3, 3, 8);

  /** By node, what all its replicas may take. */
  private final Map<Long, Long> disks = new HashMap<>();

  private long memoryBytes = AMPLE;
  private int replicasMax = 100;
  private int mostShards;

  @BeforeEach
  void reportCapacities() {
    cluster.bytes = 100;
    cluster.capacity =
        node -> {
          long spare = disks.getOrDefault(node, AMPLE) - cluster.bytes * replicasOn(node);
          return new NodeCapacity(
              AMPLE,
              Math.max(0, spare + 100),
              Math.max(0, spare),
              spare < 0,
              memoryBytes,
              replicasMax);
        };
  }

  @Test
  void aNewNodeRelievesAFullOneWhoseReplicasLag() {
    disks.put(102L, 350L);
    for (ShardDescriptor shard : cluster.state.shardsOf("default")) {
      cluster.behind.add(shard.replicaOn(102).orElseThrow());
    }
    cluster.staleEpoch.addAll(cluster.behind);
    settle();
    cluster.assertBlocked("is full, and no node can take one of its replicas");
    join(NEW, "");
    settle();
    assertEquals(List.of(7L, 7L, 3L, 7L), replicas());
  }

  @Test
  void oneNewNodeRelievesThreeFullOnes() {
    LongStream.rangeClosed(100, NEW).forEach(node -> disks.put(node, 790L));
    join(NEW, "");
    settle();
    assertTrue(replicas().stream().allMatch(count -> count < 8), replicas()::toString);
  }

  @Test
  void evenCountsWaitWhileAFullNodeIsRelieved() {
    disks.put(NEW, -1L);
    join(NEW, "");
    settle();
    disks.clear();
    disks.put(102L, 350L);
    cluster.leaders.replaceAll((_, _) -> 100L);
    long shard = cluster.next(MemberCommand.BeginMove.class).shard();
    cluster.next(MemberCommand.AddLearner.class);
    cluster.reaches(shard).next(MemberCommand.Promote.class);
    assertFalse(cluster.next().orElseThrow() instanceof BalancerStep.Commit);
  }

  @Test
  void reliefGivesUpNoZone() {
    for (long node = 100; node < NEW; node++) {
      cluster.does(new NodeCommand.NodeBooted(node, 1, "h:1", "zone" + node));
    }
    disks.put(102L, 350L);
    join(NEW, "zone100");
    settle();
    assertEquals(List.of(4L, 8L, 8L, 4L), replicas());
    cluster.assertBlocked("add a node in its zone");
  }

  @Test
  void movesEndWithAnySizesOfDisksAndFillNone() {
    resizeDisks(10);
  }

  @Test
  @Tag("slow")
  void movesEndWithManySizesOfDisksAndFillNone() {
    resizeDisks(50);
  }

  private void resizeDisks(int rounds) {
    join(NEW, "");
    join(NEW + 1, "");
    var random = new SplittableRandom(1);
    for (int round = 0; round < rounds; round++) {
      cluster.state.nodes().forEach(node -> disks.put(node.id(), random.nextLong(50, 1200)));
      List<NodeInfo> before = fullNodes();
      settle();
      assertTrue(before.containsAll(fullNodes()), disks::toString);
    }
  }

  @Test
  void aRepairWaitsForDiskAndHeap() {
    join(NEW, "");
    cluster.silent.add(102L);
    cluster.leaders.replaceAll((_, _) -> 100L);
    disks.put(NEW, 250L);
    assertRepairStopsAt(2, "lacks disk space");
    disks.clear();
    memoryBytes = 50;
    assertRepairStopsAt(2, "lacks heap for the engine memory");
    memoryBytes = AMPLE;
    replicasMax = 5;
    assertRepairStopsAt(5, "holds only 5 replicas");
  }

  @Test
  void aMoveThatFillsADiskIsGivenUpAndNotTriedAgainAtOnce() {
    join(NEW, "");
    cluster.does(
        new MemberCommand.BeginMove(1, 1, 102, NEW, OperationCause.BALANCE, "", cluster.now));
    disks.put(NEW, -1L);
    settle();
    disks.clear();
    settle();
    assertEquals(0, replicasOn(NEW));
    cluster.now += BalancerFixture.RULES.deadAfterMillis();
    settle();
    assertEquals(6, replicasOn(NEW));
  }

  @Test
  void splitsAndMergesWaitForRoomToCopy() {
    disks.put(102L, 840L);
    for (int shards : List.of(16, 4)) {
      reshard(shards);
      assertEquals(8, replicasOn(102));
      cluster.assertBlocked("its data has to be copied");
    }
    disks.clear();
    settle();
    assertEquals(4, replicasOn(102));
  }

  @Test
  void aClusterAboveItsLimitShrinksWithFewExtraReplicas() {
    replicasMax = 4;
    reshard(7);
    assertEquals(7, replicasOn(100));
    assertTrue(mostShards <= 10, () -> mostShards + " shards at once");
  }

  private void assertRepairStopsAt(int replicas, String why) {
    settle();
    assertEquals(replicas, replicasOn(NEW));
    cluster.assertBlocked(why);
  }

  private void reshard(int shards) {
    cluster.does(new OperationCommand.WantShards("default", shards, "", OperationImpact.NONE, 0));
    settle();
  }

  private void join(long node, String zone) {
    cluster.does(new NodeCommand.NodeJoined(node, (int) node - 100, 1, "h:" + node, zone));
  }

  /** Takes steps until there is none; shards carry them out at once. */
  private void settle() {
    for (int steps = 0; cluster.next().isPresent(); steps++) {
      BalancerStep step = cluster.next().orElseThrow();
      assertTrue(steps < 500, () -> "the steps don't end: " + step);
      switch (step) {
        case BalancerStep.Commit commit -> cluster.does(commit.command());
        case BalancerStep.TransferLeader transfer ->
            cluster.leaders.put(transfer.shard(), transfer.toNode());
      }
      for (ShardDescriptor shard : cluster.state.shards()) {
        cluster.state =
            new StepCompleted(shard.id(), shard.epoch(), cluster.now).next(cluster.state);
      }
      mostShards = Math.max(mostShards, cluster.state.shardsOf("default").size());
    }
  }

  private List<NodeInfo> fullNodes() {
    return cluster.state.nodes().stream()
        .filter(node -> cluster.capacity.apply(node.id()).diskFull())
        .toList();
  }

  private List<Long> replicas() {
    return cluster.state.nodes().stream().map(node -> replicasOn(node.id())).toList();
  }

  private long replicasOn(long node) {
    return cluster
        .state
        .allShardsOf("default")
        .filter(shard -> shard.placeOn(node).isPresent())
        .count();
  }
}
