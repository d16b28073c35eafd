package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.sim.world.SimNetwork;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Followers that lag catch up: tests for rule 14 of {@code docs/internals/safety.md}. */
class CatchUpRulesTest {

  private static final String FILLING = "-".repeat(100);

  /**
   * Otherwise a follower that is away for a moment needs a snapshot, as the memory keeps few
   * entries.
   */
  @Test
  void rule14_aLaggingFollowerCatchesUpFromTheLogOnDisk() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      SimNode follower = cluster.others(cluster.leader()).getFirst();
      cluster.isolate(follower);
      write(cluster, 200);
      cluster.rejoin(follower);
      cluster.untilConverged();
      assertEquals(0, cluster.totals().counted("snapshot chunks"));
    }
  }

  /**
   * Otherwise the log is compacted past the snapshot before it has arrived, and so is the log
   * behind the next one.
   */
  @Test
  void rule14_theLogBehindASnapshotThatIsUnderWayIsKept() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.TIGHT)) {
      SimNode leader = cluster.leader();
      SimNode follower = cluster.others(leader).getFirst();
      leaveBehind(cluster, follower, 150);
      cluster.network().conditions(SimNetwork.Conditions.CALM.withDelay(100 * MILLI));
      cluster.rejoin(follower);
      cluster.until("it is sent", () -> cluster.totals().counted("snapshot chunks") > 0);
      long last = cluster.replica(leader).status().last();
      long before = cluster.replica(follower).status().base();
      List<Long> bases = new ArrayList<>();
      while (cluster.replica(follower).status().base() == before) {
        bases.add(cluster.replica(leader).status().base());
        cluster.offer(leader, cluster.shard(), put("k" + bases.size() % 50, FILLING));
        cluster.pass(10);
      }
      long snapshot = cluster.replica(follower).status().base();
      long kept = bases.get(bases.size() - 25); // since then the leader may have heard of it
      assertTrue(
          cluster.replica(leader).status().last() > last + 60, "enough happened to be compacted");
      assertTrue(kept <= snapshot, "it goes on where the snapshot ends: " + kept + ", " + snapshot);
      cluster.network().conditions(SimNetwork.Conditions.CALM);
      for (int i = 0; i < 100; i++) { // while it restores and catches up
        cluster.offer(leader, cluster.shard(), put("k" + i % 50, FILLING));
        cluster.pass(10);
      }
      cluster.untilConverged();
      assertEquals(1, cluster.totals().counted("snapshots installed"), "one is enough");
    }
  }

  /** Otherwise the log may begin at a snapshot of which only half is on the disk. */
  @Test
  @Tag("gate")
  void rule14_aSnapshotIsInstalledOrNotWhereverThePowerFails() {
    for (int operation = 0; operation < 60; operation += 2) {
      try (var cluster = DirectedCluster.ofThree(DirectedCluster.TIGHT)) {
        SimNode follower = cluster.others(cluster.leader()).getFirst();
        leaveBehind(cluster, follower, 80);
        cluster.rejoin(follower);
        cluster.until("it is sent", () -> cluster.totals().counted("snapshot chunks") > 0);
        follower.disk().faults().cutPowerAfter(operation);
        cluster.pass(2_000);
        cluster.boot(follower);
        cluster.untilConverged();
        cluster.losePower(follower); // it has reported the snapshot as installed
        cluster.boot(follower);
        cluster.untilConverged();
      }
    }
  }

  /** Otherwise the receiver continues after chunks that it doesn't have, or never finishes. */
  @Test
  void rule14_aSnapshotArrivesThoughItsChunksComeTwiceAstrayAndInAnyOrder() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.TIGHT)) {
      SimNode follower = cluster.others(cluster.leader()).getFirst();
      leaveBehind(cluster, follower, 80);
      cluster
          .network()
          .conditions(
              SimNetwork.Conditions.CALM
                  .withDuplication(0.5)
                  .withStrays(1)
                  .withOrder(SimNetwork.Order.ANY)
                  .withDelay(5 * MILLI));
      cluster.rejoin(follower);
      cluster.untilConverged();
      cluster.until(
          "it came by a snapshot", () -> cluster.totals().counted("snapshots installed") > 0);
    }
  }

  /**
   * Otherwise it commits entries that it can't apply yet, and requests get no answer until the
   * snapshot is installed.
   */
  @Test
  @Tag("gate")
  void aLeaderThatStillInstallsASnapshotTransfersItsLeadership() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.TIGHT)) {
      SimNode behind = cluster.others(cluster.leader()).getFirst();
      leaveBehind(cluster, behind, 80);
      cluster.rejoin(behind);
      cluster.until("it has all of a snapshot", () -> !cluster.replica(behind).isEngineFree());
      behind.disk().faults().slowBackground(40_000 * MILLI); // as with a large one
      SimNode leader = cluster.leader();
      long replica = cluster.replica(behind).id();
      long last = cluster.replica(leader).status().last();
      cluster.until("its log is whole", () -> cluster.replica(behind).status().last() >= last);
      cluster.replica(leader).transferLeadership(OptionalLong.of(replica));
      cluster.until("it leads", () -> cluster.replica(behind).leads());
      cluster.until(
          "another one does",
          () -> cluster.leading(cluster.shard()).filter(now -> now != behind).isPresent());
      cluster.write(put("k", "v"));
      assertFalse(cluster.replica(behind).isEngineFree(), "it still installs the snapshot");
    }
  }

  /** Cuts a follower off until no log has the entries that it lacks. */
  private static void leaveBehind(DirectedCluster cluster, SimNode follower, int writes) {
    cluster.pass(
        3_000); // otherwise it misses the first entries of meta, and needs that snapshot too
    cluster.isolate(follower);
    write(cluster, writes);
    long last = cluster.replica(follower).status().last();
    cluster.until(
        "the logs are compacted",
        () ->
            cluster.others(follower).stream()
                .allMatch(other -> cluster.replica(other).status().base() > last));
  }

  private static void write(DirectedCluster cluster, int writes) {
    for (int i = 0; i < writes; i++) {
      cluster.write(put("k" + i % 50, "value " + i + FILLING));
    }
  }
}
