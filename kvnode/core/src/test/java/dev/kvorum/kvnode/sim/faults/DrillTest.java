package dev.kvorum.kvnode.sim.faults;

import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.Trace;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class DrillTest {

  /** The only node of a zone may have to install 15 replicas in turn, for 10 s each. */
  @Test
  void waitsForTheCopiesOfLargeData() {
    assertDoesNotThrow(() -> awaitWork(Feature.LARGE_DATA, 150));
  }

  @Test
  void failsIfTheSizeOfTheDataDoesNotExplainTheWait() {
    assertThrows(SimFailure.class, () -> awaitWork(Feature.ZONES, 150));
    assertThrows(SimFailure.class, () -> awaitWork(Feature.LARGE_DATA, 600));
  }

  private static void awaitWork(Feature feature, long seconds) {
    var context = SimContext.of(Scenario.of(1, 10).with(feature), Trace.SILENT);
    new Drill(context, List.of(), new SplittableRandom(1), () -> feature)
        .until("the work is done", () -> context.now() >= seconds * SECOND);
  }
}
