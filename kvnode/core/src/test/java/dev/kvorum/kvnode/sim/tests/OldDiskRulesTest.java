package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.DiskImage;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Disks that go back, and sound disks that must not seem to: safety rule 3. */
@Tag("gate")
class OldDiskRulesTest {

  private static final long FIVE_MINUTES_MILLIS = 300_000;

  /** What happens between the return of an old disk and its meeting with the lagging node. */
  enum Meanwhile {
    NOTHING,
    THE_PEER_RESTARTS,
    THE_COPY_RUNS_ALONE_FOR_LONGER_THAN_ITS_AGE,
    THE_COPY_RESTARTS_OFTEN
  }

  /**
   * Otherwise the old disk and a node that has missed a write are a majority without that write.
   * The copy is from the node's latest run, so its boot counter tells nothing.
   */
  @ParameterizedTest
  @EnumSource
  void rule3_aDiskThatIsFiveMinutesOldElectsNobody(Meanwhile meanwhile) {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      cluster.raiseLevel();
      SimNode leader = cluster.leader();
      SimNode old = cluster.others(leader).getFirst();
      SimNode lagging = cluster.others(leader).getLast();
      cluster.pass(2_000);
      DiskImage image = old.image();
      cluster.pass(FIVE_MINUTES_MILLIS);
      cluster.transferLeadership(leader);
      cluster.isolate(lagging);
      cluster.write(put("k", "v"));
      cluster.kill(leader);
      old.restore(image);
      cluster.boot(old);
      switch (meanwhile) {
        case NOTHING -> {}
        case THE_PEER_RESTARTS -> {
          cluster.losePower(lagging);
          cluster.boot(lagging);
        }
        case THE_COPY_RUNS_ALONE_FOR_LONGER_THAN_ITS_AGE ->
            cluster.pass(FIVE_MINUTES_MILLIS + 120_000);
        case THE_COPY_RESTARTS_OFTEN -> {
          for (int start = 0; start < 10; start++) {
            cluster.pass(1_000);
            cluster.kill(old);
            cluster.boot(old);
          }
        }
      }
      cluster.rejoin(lagging);
      cluster.pass(5_000);
      assertEquals(Optional.empty(), cluster.leading(cluster.shard()));
      assertTrue(old.isSuspended());

      cluster.boot(leader);
      cluster.until("the old disk is given up", () -> !old.runs());
      assertInstanceOf(Outcome.Found.class, read(cluster));
    }
  }

  /** The nodes stop at random moments, so also while one of them writes its running time. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void rule3_aSoundDiskNeverLooksOld(long seed) {
    var random = new SplittableRandom(seed);
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      cluster.raiseLevel();
      for (int fault = 0; fault < 30; fault++) {
        SimNode node = cluster.node(random.nextInt(3));
        switch (random.nextInt(5)) {
          case 0 -> cluster.kill(node);
          case 1 -> cluster.losePower(node);
          case 2 -> cluster.nodes().forEach(cluster::losePower);
          case 3 -> cluster.nodes().forEach(SimNode::shutDown);
          default -> {
            node.disk().faults().limitCapacity(node.disk().usedBytes());
            cluster.pass(random.nextInt(4) == 0 ? 70_000 : 500);
            cluster.kill(node);
            node.disk().faults().limitCapacity(Long.MAX_VALUE);
          }
        }
        cluster.nodes().forEach(cluster::boot);
        cluster.pass(random.nextLong(random.nextBoolean() ? 150 : 1_500));
      }
      cluster.write(put("k", "v"));
      cluster.untilConverged();
      assertEquals(0, cluster.totals().counted("old disks refused"));
    }
  }

  @Test
  void rule3_theDisksOfAStoppedClusterStartTogetherHoweverLongItHasRunSince() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      cluster.raiseLevel();
      cluster.write(put("k", "v"));
      cluster.pass(150_000);
      cluster.nodes().forEach(SimNode::shutDown);
      List<DiskImage> images = cluster.nodes().stream().map(SimNode::image).toList();
      cluster.nodes().forEach(cluster::boot);
      cluster.pass(150_000);

      // The checkers remember the terms and entries of the run that these disks have left.
      cluster.history().group(ShardDescriptor.META).allowFork();
      cluster.history().group(cluster.shard()).allowFork();
      cluster.nodes().forEach(node -> node.restore(images.get(node.ordinal())));
      cluster.nodes().forEach(cluster::boot);

      assertInstanceOf(Outcome.Found.class, read(cluster));
      cluster.pass(5_000);
      assertEquals(cluster.nodes(), SimNode.thoseUp(cluster.nodes()));
    }
  }

  private static Outcome.OfRead read(DirectedCluster cluster) {
    return cluster.ask(
        cluster.leader(),
        (store, until) ->
            store.read(
                ClusterState.DEFAULT_KEYSPACE,
                SimClient.bytes("k"),
                Consistency.LINEARIZABLE,
                until));
  }
}
