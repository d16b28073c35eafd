package dev.kvorum.kvnode.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.meta.DeletionBounds;
import dev.kvorum.kvnode.meta.HashRange;
import dev.kvorum.kvnode.meta.IntendedRole;
import dev.kvorum.kvnode.meta.Placement;
import dev.kvorum.kvnode.meta.ShardChange;
import dev.kvorum.kvnode.meta.ShardComparison;
import dev.kvorum.kvnode.meta.ShardDescriptor;
import dev.kvorum.kvnode.meta.ShardPhase;
import dev.kvorum.kvnode.meta.ShardSettings;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The faults leave a cluster of which Kvorum promises something. */
class NemesisTest {

  @Test
  void bothOtherVotersAreNeededUntilAThirdOneHasItsVote() {
    assertFalse(Nemesis.isNeeded(threeVoters(ShardChange.NONE), 10));
    assertTrue(Nemesis.isNeeded(threeVoters(new ShardChange.Promote(3)), 10));
    assertFalse(Nemesis.isNeeded(threeVoters(new ShardChange.Promote(3)), 40));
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

  /** In this seed faults begin before the level is raised, and one of three nodes loses power. */
  @Test
  void noNodeIsLostBeforeTheOnlyKeyspaceOfTheClientsIsMade() {
    Scenario scenario = Scenario.of(Scenario.Kind.LEADERLESS, 7_403_003_271L, 10);
    RunTotals totals = Simulation.run(scenario, Trace.SILENT).totals();
    assertTrue(totals.counted("leaderless writes") > 0);
  }

  private static ShardDescriptor threeVoters(ShardChange change) {
    return new ShardDescriptor(
        5,
        "default",
        HashRange.ALL,
        1,
        List.of(
            new Placement(1, 10, IntendedRole.VOTER),
            new Placement(2, 20, IntendedRole.VOTER),
            new Placement(3, 30, IntendedRole.VOTER)),
        change,
        ShardPhase.ACTIVE,
        ShardSettings.INITIAL,
        DeletionBounds.NONE,
        ShardComparison.NONE);
  }
}
