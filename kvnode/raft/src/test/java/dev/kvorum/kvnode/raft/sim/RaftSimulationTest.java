package dev.kvorum.kvnode.raft.sim;

import static dev.kvorum.kvnode.raft.sim.RaftCluster.MILLI;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.raft.RaftOptions;
import dev.kvorum.kvnode.raft.RaftVariants;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs random faults, checks every property of Raft after every event, and recovery after the
 * faults.
 */
class RaftSimulationTest {

  /** Small messages and caches, and a low limit for slow disks, so that rare cases are common. */
  static final RaftOptions SMALL = RaftVariants.of(400 * MILLI, 150 * MILLI, 200, 300, 60);

  private static final int[] VOTERS = {3, 1, 3, 2, 3, 4, 3, 5};

  /** For windows of one, two and many appends. */
  private static final long[] ROUND_TRIPS = {0, MILLI / 2, 10 * MILLI};

  @Test
  void keepsItsPromisesUnderAnyTrouble() {
    Long seed = Long.getLong("raft.seed");
    if (seed != null) {
      run(seed);
    } else {
      runs(LongStream.range(0, Long.getLong("raft.seeds", 200)));
    }
  }

  @Test
  @Tag("slow")
  void keepsItsPromisesForTwentyThousandSeeds() {
    runs(LongStream.range(0, Long.getLong("raft.seeds", 20_000)).parallel());
  }

  private static void runs(LongStream seeds) {
    List<RaftInvariants> witnesses = seeds.mapToObj(RaftSimulationTest::run).toList();
    assertTrue(
        witnesses.stream().anyMatch(raftInvariants -> raftInvariants.timesQuiescent() > 0),
        "no group went to rest");
    assertTrue(
        witnesses.stream().anyMatch(raftInvariants -> raftInvariants.timesAlone() > 0),
        "no group shrank to one that goes on alone");
  }

  private static RaftInvariants run(long seed) {
    try {
      var cluster =
          RaftCluster.of(
              VOTERS[(int) (seed % VOTERS.length)],
              seed,
              SMALL,
              ROUND_TRIPS[(int) (seed % ROUND_TRIPS.length)]);
      var raftFaults = new RaftFaults(cluster);
      raftFaults.rageFor(3_000 * MILLI);
      raftFaults.calmDown();
      return cluster.invariants;
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("-Draft.seed=" + seed + ": " + e.getMessage(), e);
    }
  }
}
