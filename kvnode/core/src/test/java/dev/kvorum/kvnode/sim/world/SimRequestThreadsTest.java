package dev.kvorum.kvnode.sim.world;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.sim.tests.DirectedCluster;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class SimRequestThreadsTest {

  /** The JDK resumes a thread the same way after a yield, and after a lock that is free at once. */
  @Test
  void aThreadThatAnotherSimulationHoldsUpLosesNoSimulatedTime() {
    assertEquals(0, nanosOf(_ -> Thread.yield()));
  }

  @Test
  void aPreemptedThreadWaitsForAProcessor() {
    assertTrue(nanosOf(SimCarrier::preempt) > 0);
  }

  private static long nanosOf(Consumer<SimCarrier> step) {
    try (var cluster = DirectedCluster.ofOne(EngineKind.MEMORY, DirectedCluster.ROOMY)) {
      SimNode node = cluster.leader();
      return cluster.ask(
          node,
          (_, _) -> {
            long before = cluster.now();
            node.carrier().stall(Thread.currentThread(), EventQueue.MILLI);
            step.accept(node.carrier());
            return cluster.now() - before;
          });
    }
  }
}
