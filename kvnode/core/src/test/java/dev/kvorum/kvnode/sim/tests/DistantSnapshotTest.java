package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.world.SimNetwork;
import dev.kvorum.kvnode.sim.world.SimNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A snapshot for a replica that is a round trip of 40 ms away. */
@Tag("gate")
class DistantSnapshotTest {
  private static final long ROUND_TRIP_NANOS = 40 * MILLI;

  private final DirectedCluster cluster = DirectedCluster.ofThree(DirectedCluster.TIGHT);
  private final SimNode behind;

  DistantSnapshotTest() {
    behind = cluster.others(cluster.leader()).getFirst();
    cluster.network().arriveLate(behind, ROUND_TRIP_NANOS);
    cluster.raiseLevel();
    cluster.pass(20_000);
    cluster.network().blockShard(behind, cluster.shard());
    for (int i = 0; i < 100; i++) {
      cluster.write(put("k" + i, "v".repeat(500)));
    }
    cluster.pass(2_000);
    cluster.network().endRestriction(behind);
    cluster.until("the transfer has begun", () -> chunks() > 0);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void severalChunksTravelInEachRoundTrip() {
    long began = cluster.now();
    untilItHasArrived();

    long roundTrips = (cluster.now() - began) / ROUND_TRIP_NANOS;
    assertTrue(chunks() > 5 * roundTrips, chunks() + " chunks in " + roundTrips + " round trips");
  }

  @Test
  void itArrivesThoughChunksAreLostDoubledAndReordered() {
    cluster
        .network()
        .conditions(
            SimNetwork.Conditions.CALM
                .withLoss(0.02)
                .withDuplication(0.2)
                .withOrder(SimNetwork.Order.ANY));

    untilItHasArrived();
    assertTrue(chunks() < 500, chunks() + " chunks were sent for about 200");
  }

  @Test
  void itBeginsAgainForAPeerThatRestartsWithChunksInFlight() {
    cluster.until("the window is open", () -> chunks() > 50);
    cluster.kill(behind);
    cluster.boot(behind);

    untilItHasArrived();
  }

  private void untilItHasArrived() {
    long last = cluster.replica(cluster.leader()).status().commit();
    cluster.until(
        "the replica has it",
        () ->
            behind
                .replica(cluster.shard())
                .filter(it -> it.status().applied() >= last)
                .isPresent());
    assertTrue(cluster.readLocally(behind, "k99") instanceof Outcome.Found);
  }

  private long chunks() {
    return cluster.totals().counted("snapshot chunks");
  }
}
