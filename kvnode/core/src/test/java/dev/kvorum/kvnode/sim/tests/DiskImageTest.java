package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.DiskImage;
import dev.kvorum.kvnode.sim.world.SimNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An image of a simulated disk has all that a node needs, also what its log no longer has. */
class DiskImageTest {

  @ParameterizedTest
  @EnumSource(EngineKind.class)
  void aNodeMovesToAnotherAddressWithAnImageOfItsDisk(EngineKind engine) {
    var shape = new Scenario.Shape(3, 1, 3, engine);
    try (var cluster = DirectedCluster.of(shape, DirectedCluster.TIGHT, DirectedCluster.WAL)) {
      cluster.raiseLevel();
      for (int i = 0; i < 200; i++) {
        cluster.write(put("key " + i, "value ".repeat(20)));
      }
      cluster.pass(2_000);
      SimNode original = cluster.others(cluster.leader()).getFirst();
      DiskImage image = original.image();
      cluster.kill(original);
      long chunks = cluster.totals().counted("snapshot chunks");

      SimNode moved = cluster.add();
      moved.restore(image);
      cluster.boot(moved);
      cluster.registerStart(moved);
      cluster.write(put("later", "value"));
      cluster.pass(2_000);

      assertInstanceOf(Outcome.Found.class, cluster.readLocally(moved, "key 0"));
      assertInstanceOf(Outcome.Found.class, cluster.readLocally(moved, "later"));
      assertEquals(chunks, cluster.totals().counted("snapshot chunks"));
    }
  }
}
