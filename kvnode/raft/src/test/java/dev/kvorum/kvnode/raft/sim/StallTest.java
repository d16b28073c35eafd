package dev.kvorum.kvnode.raft.sim;

import static dev.kvorum.kvnode.raft.sim.RaftCluster.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.raft.RaftOptions;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A replica doesn't take its own stall for the silence of the others. */
class StallTest {

  static LongStream seeds() {
    return LongStream.range(0, 50);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aLeaderOutlastsAStallOfAllMembers(long seed) {
    var cluster = RaftCluster.of(seed % 2 == 0 ? 3 : 5, seed, RaftOptions.DEFAULT);
    RaftNode leader = busyLeader(cluster);
    long term = leader.status().term();
    long stall = cluster.between(300 * MILLI, 5_000 * MILLI);
    cluster.nodes.values().forEach(node -> node.stallFor(stall + cluster.between(0, 100 * MILLI)));
    assertFalse(cluster.runUntil(() -> !leader.leads(), stall + 1_000 * MILLI));
    assertEquals(term, leader.status().term());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aLeaderThatStallsAloneIsReplaced(long seed) {
    var cluster = RaftCluster.of(3, seed, RaftOptions.DEFAULT);
    RaftNode leader = busyLeader(cluster);
    leader.stallFor(3_000 * MILLI);
    assertTrue(isWithin(2_000, cluster, node -> node != leader && node.leads()));
    assertFalse(leader.holdsLease());
    assertTrue(isWithin(3_000, cluster, node -> node == leader && !node.leads()));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theSilenceAfterAStallCounts(long seed) {
    var cluster = RaftCluster.of(3, seed, RaftOptions.DEFAULT);
    RaftNode leader = busyLeader(cluster);
    cluster.network.isolate(List.of(leader.id));
    cluster.nodes.values().forEach(node -> node.stallFor(5_000 * MILLI));
    assertTrue(isWithin(5_700, cluster, node -> node == leader && !node.leads()));
    assertTrue(isWithin(1_500, cluster, RaftNode::leads));
  }

  private static boolean isWithin(long millis, RaftCluster cluster, Predicate<RaftNode> some) {
    return cluster.runUntil(() -> cluster.nodes.values().stream().anyMatch(some), millis * MILLI);
  }

  private static RaftNode busyLeader(RaftCluster cluster) {
    RaftNode leader = cluster.awaitLeader();
    leader.call(core -> core.propose(new byte[8]));
    cluster.runFor(cluster.between(20 * MILLI, 120 * MILLI));
    return leader;
  }
}
