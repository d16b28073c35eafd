package dev.kvorum.kvnode.sim.faults;

import static dev.kvorum.kvnode.meta.shards.IntendedRole.LEARNER;
import static dev.kvorum.kvnode.meta.shards.IntendedRole.LEAVING;
import static dev.kvorum.kvnode.meta.shards.IntendedRole.VOTER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.meta.shards.DeletionBounds;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardComparison;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.Trace;
import dev.kvorum.kvnode.sim.tests.DirectedCluster;
import dev.kvorum.kvnode.sim.world.SimNetwork;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The faults leave a cluster of which Kvorum promises something. */
class NemesisTest {

  @Test
  void bothOtherVotersAreNeededUntilAThirdOneHasItsVote() {
    assertTrue(outlives(shard(ShardChange.NONE, VOTER, VOTER, VOTER), 1));
    assertFalse(outlives(shard(new ShardChange.Promote(3), VOTER, VOTER, VOTER), 1));
    assertTrue(outlives(shard(new ShardChange.Promote(3), VOTER, VOTER, VOTER), 3));
    assertTrue(outlives(shard(new ShardChange.Promote(3), VOTER, VOTER, VOTER), 4));
  }

  @Test
  void fourVotersSpareOneNodeAndFiveSpareTwo() {
    assertTrue(outlives(shard(ShardChange.NONE, VOTER, VOTER, VOTER, VOTER), 1));
    assertFalse(outlives(shard(ShardChange.NONE, VOTER, VOTER, VOTER, VOTER), 1, 2));
    assertTrue(outlives(shard(ShardChange.NONE, VOTER, VOTER, VOTER, VOTER, VOTER), 1, 2));
  }

  @Test
  void aLostReplicaCountsAsAVoterBeforeItIsPromotedAndUntilItHasLeft() {
    assertTrue(outlives(shard(ShardChange.NONE, VOTER, VOTER, VOTER, LEARNER), 1));
    assertFalse(outlives(shard(ShardChange.NONE, VOTER, VOTER, VOTER, LEARNER), 1, 4));
    assertFalse(
        outlives(shard(new ShardChange.Leave(4, VOTER), VOTER, VOTER, VOTER, LEAVING), 1, 4));
    assertTrue(outlives(shard(ShardChange.NONE, VOTER, VOTER, VOTER, LEAVING), 1, 4));
  }

  /** Otherwise a node with an old map hides that a shard is down to two voters. */
  @Test
  void theMapByWhichNodesMayBeLostIncludesThoseOfNodesThatAreDown() {
    try (DirectedCluster cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      SimNode behind = cluster.others(cluster.leaderOf(ShardDescriptor.META)).getFirst();
      cluster.isolate(behind);
      cluster.registerFirstStarts();
      cluster.pass(1_000);
      long version = cluster.map().version();

      cluster.others(behind).forEach(cluster::kill);

      assertTrue(cluster.map().version() < version);
      assertEquals(version, cluster.history().newestMap().orElseThrow().version());
    }
  }

  @Test
  void noNodeIsLostBeforeTheOnlyKeyspaceOfTheClientsIsMade() {
    assertFalse(mayLoseANodeAtOnce(Scenario.Kind.LEADERLESS));
    assertTrue(mayLoseANodeAtOnce(Scenario.Kind.RESHAPED));
  }

  private static boolean mayLoseANodeAtOnce(Scenario.Kind kind) {
    return LongStream.rangeClosed(1, 10)
        .mapToObj(seed -> SimContext.of(Scenario.of(kind, seed, 10), Trace.SILENT))
        .anyMatch(
            context -> {
              var random = new SplittableRandom(1);
              var network = new SimNetwork(context, random, List.of());
              return new NodeLosses(context).tryLose(new SimNode(context, network, 0, random));
            });
  }

  private static boolean outlives(ShardDescriptor shard, long... lost) {
    return NodeLosses.keepsMajority(
        shard, node -> LongStream.of(lost).anyMatch(each -> each == node));
  }

  /** Replica n is on node n. */
  private static ShardDescriptor shard(ShardChange change, IntendedRole... roles) {
    return new ShardDescriptor(
        5,
        "default",
        HashRange.ALL,
        1,
        IntStream.rangeClosed(1, roles.length)
            .mapToObj(number -> new Placement(number, number, roles[number - 1]))
            .toList(),
        change,
        ShardPhase.ACTIVE,
        ShardSettings.INITIAL,
        DeletionBounds.NONE,
        ShardComparison.NONE);
  }
}
