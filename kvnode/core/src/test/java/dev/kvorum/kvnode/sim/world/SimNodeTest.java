package dev.kvorum.kvnode.sim.world;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.sim.tests.DirectedCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The three ways in which a machine stands still differ in what its clocks show afterwards. */
class SimNodeTest {

  /** The drift of a clock in ten seconds. */
  private static final double DRIFT_MILLIS = 450;

  private final DirectedCluster cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY);
  private final SimNode node = cluster.leader();
  private final long nanosBefore = node.clock().nanos();
  private final long dateBefore = node.clock().wallMillis();

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void bothClocksGoOnWhileAProcessIsPaused() {
    node.pause(10 * SECOND);
    cluster.pass(10_000);

    assertClocksAdvanced(10_000, 0, 10_000);
  }

  @Test
  void onlyTheDateGoesOnWhileAMachineSleeps() {
    node.sleep(10 * SECOND);
    cluster.pass(10_000);

    assertClocksAdvanced(0, 10_000, 10_000);
  }

  @Test
  void noClockGoesOnWhileAMachineIsPaused() {
    node.pauseMachine(10 * SECOND);
    cluster.pass(10_000);

    assertClocksAdvanced(0, 0, 0);
  }

  @Test
  void aThreadThatWaitsDuringASleepWaitsForTheRestAfterwards() {
    List<Long> wokenAt = new ArrayList<>();
    node.serve(
        _ -> {
          node.clock().parkNanos(this, 2 * SECOND);
          wokenAt.add(node.clock().nanos());
        });
    cluster.pass(1_000);

    node.sleep(10 * SECOND);
    cluster.pass(12_000);

    assertEquals(2_000, (double) (wokenAt.getFirst() - nanosBefore) / MILLI, 20);
  }

  private void assertClocksAdvanced(long monotonicMillis, long sleptMillis, long dateMillis) {
    SimClock clock = node.clock();
    assertEquals(monotonicMillis, (double) (clock.nanos() - nanosBefore) / MILLI, DRIFT_MILLIS);
    assertEquals(sleptMillis, (double) clock.sleptNanos() / MILLI, DRIFT_MILLIS);
    assertEquals(dateMillis, clock.wallMillis() - dateBefore);
  }
}
