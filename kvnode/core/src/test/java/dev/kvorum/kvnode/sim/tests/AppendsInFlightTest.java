package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three nodes with round trips of 80 ms. */
class AppendsInFlightTest {

  private final DirectedCluster cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY);
  private final List<List<WriteResult>> results = new ArrayList<>();
  private SimNode leader;

  @BeforeEach
  void measureRoundTrips() {
    cluster.nodes().forEach(node -> cluster.network().arriveLate(node, 40 * MILLI));
    cluster.raiseLevel();
    cluster.pass(20_000);
    cluster.write(put("first", "v"));
    leader = cluster.leader();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aWriteDoesNotWaitForTheAppendBeforeIt() {
    long begun = cluster.now();
    offerWrites(10);
    awaitResults();
    assertTrue(cluster.now() - begun < 140 * MILLI, cluster.now() - begun + " ns");
  }

  /** Appends of the old connections arrive, those of the gap are lost, and later ones arrive. */
  @Test
  void connectionsThatAreRenewedWithAppendsInFlightLoseNoWrite() {
    offerWrites(5);
    cluster.isolate(leader);
    offerWrites(5);
    cluster.others(leader).forEach(other -> cluster.network().disconnect(leader, other));
    cluster.rejoin(leader);
    offerWrites(5);
    assertTrue(results.stream().allMatch(List::isEmpty), "all are still in flight");

    awaitResults();
    cluster.untilConverged();
    for (int i = 0; i < results.size(); i++) {
      var ended = assertInstanceOf(WriteResult.Ended.class, results.get(i).getFirst());
      var created = assertInstanceOf(Outcome.Created.class, ended.outcome());
      for (SimNode node : cluster.nodes()) {
        var found = assertInstanceOf(Outcome.Found.class, cluster.readLocally(node, "k" + i));
        assertEquals(created.version(), found.version());
      }
    }
  }

  private void offerWrites(int count) {
    for (int i = 0; i < count; i++) {
      results.add(cluster.offer(leader, cluster.shard(), put("k" + results.size(), "v")));
      cluster.pass(2);
    }
  }

  private void awaitResults() {
    cluster.until("all writes have ended", () -> results.stream().noneMatch(List::isEmpty));
  }
}
