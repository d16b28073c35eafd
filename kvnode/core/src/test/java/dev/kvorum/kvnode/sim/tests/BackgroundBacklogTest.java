package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A node's background queue runs checkpoints, so a backlog there ends in refused writes. */
class BackgroundBacklogTest {

  /** The child of a split waits for its parent here, and is reviewed every 50 ms meanwhile. */
  @Test
  void aStalledQueueDoesNotFillWithReviewsOfAWaitingReplica() {
    var shape = new Scenario.Shape(3, 1, 3, EngineKind.MEMORY);
    try (var cluster = ReshardScenario.of(shape, DirectedCluster.ROOMY)) {
      long parent = cluster.shard();
      cluster.write(put("k", "v"));
      cluster.pass(5_000); // leaders go where they are wanted
      SimNode node = cluster.others(cluster.leaderOf(parent)).getFirst();
      long child = cluster.map().next().shard();
      cluster.network().blockShard(node, parent);
      cluster.reshard(2);
      cluster.until("it knows the child", () -> node.map().orElseThrow().shard(child).isPresent());
      cluster.pass(2_000);

      node.disk().faults().slowBackground(30 * SECOND);
      cluster.pass(1_000);
      node.disk().faults().slowBackground(0);
      cluster.pass(29_000);
      var done = new AtomicBoolean();
      long begun = cluster.now();
      node.runInBackground(() -> done.set(true));
      cluster.until("a new task has run", done::get);

      assertTrue(node.replica(child).isEmpty(), "the child has waited all the time");
      assertTrue(cluster.now() - begun < 3 * SECOND, cluster.now() - begun + " ns");
    }
  }
}
