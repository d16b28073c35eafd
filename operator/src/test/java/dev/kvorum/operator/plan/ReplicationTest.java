package dev.kvorum.operator.plan;

import static dev.kvorum.operator.plan.PlannerFixture.change;
import static dev.kvorum.operator.plan.PlannerFixture.desired;
import static dev.kvorum.operator.plan.PlannerFixture.down;
import static dev.kvorum.operator.plan.PlannerFixture.waits;
import static dev.kvorum.operator.plan.PlannerFixture.well;
import static dev.kvorum.operator.plan.PlannerFixture.withFactor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReplicationTest {
  private static final DesiredState FIVE = withFactor(desired(5), 5);
  private static final DesiredState ONE = withFactor(desired(3), 1);

  @Test
  void nodesComeBeforeAHigherFactor() {
    assertEquals(5, assertInstanceOf(Step.Scale.class, well(3).next(FIVE)).nodes());
    Step step = well(5).spare(4, down("a", "Unschedulable")).next(FIVE);
    assertEquals(Reason.TOO_FEW_NODES, waits(step));
    assertEquals(
        "replicationFactor 5 needs as many nodes, and 4 can take replicas; kv-4: Unschedulable",
        step.because());
    assertEquals(5, replicates(well(5).next(FIVE)));
  }

  @Test
  void aLowerFactorIsCompleteBeforeANodeIsDrained() {
    PlannerFixture cluster = well(5);
    cluster.replicationFactor = 5;
    assertEquals(3, replicates(cluster.next(desired(3))));
    cluster.replicationFactor = 3;
    cluster.replicationPending = 2;
    cluster.waiting = List.of("kv-1 lags");
    Step step = cluster.next(desired(3));
    assertEquals(Reason.REPLICATING, waits(step));
    assertEquals(
        "shards that have yet to follow replicationFactor 3: 2; kv-1 lags", step.because());
    cluster.replicationPending = 0;
    assertInstanceOf(Step.Drain.class, cluster.next(desired(3)));
  }

  @Test
  void aRetiredDefaultKeepsItsSizeAndHoldsUpNoRoll() {
    PlannerFixture cluster = well(5);
    cluster.isDefaultRetired = true;
    cluster.shards = 2;
    Step step = assertInstanceOf(Step.Idle.class, cluster.next(FIVE));
    assertTrue(step.because().contains("default is retired"), step.because());
    assertInstanceOf(Step.Restart.class, cluster.next(change(FIVE, "b", false, false, false)));
  }

  @Test
  void aLowerFactorDoesNotWaitForLostNodes() {
    PlannerFixture cluster = well(5);
    cluster.replicationFactor = 5;
    cluster.pods.put(3, down("a", "Unschedulable"));
    cluster.pods.put(4, down("a", "Unschedulable"));
    assertEquals(3, replicates(cluster.next(desired(3))));
  }

  @Test
  void aRollGoesFirstAndGetsItsPermits() {
    Step step = well(3).next(change(ONE, "b", false, false, true));
    assertEquals(Optional.of("n2"), assertInstanceOf(Step.Restart.class, step).permitOf());
    assertInstanceOf(Step.Restart.class, well(5).next(change(FIVE, "b", false, false, false)));
  }

  @Test
  void aSingleReplicaGetsOthersBeforeARollThatMayNotInterruptIt() {
    PlannerFixture cluster = well(3);
    cluster.replicationFactor = 1;
    assertEquals(3, replicates(cluster.next(change(desired(3), "b", false, false, false))));
  }

  @Test
  void noPodIsEvictedUntilEachShardHasItsReplicas() {
    PlannerFixture cluster = well(3);
    cluster.replicationFactor = 1;
    assertEquals(Optional.of(Reason.SINGLE_REPLICA), eviction(cluster));
    cluster.replicationFactor = 3;
    cluster.replicationPending = 1;
    assertEquals(Optional.of(Reason.REPLICATING), eviction(cluster));
    cluster.replicationPending = 0;
    assertEquals(Optional.empty(), eviction(cluster));
  }

  private static Optional<Reason> eviction(PlannerFixture cluster) {
    return Evictions.of(desired(3), cluster.observed()).blocked().map(Step.Wait::reason);
  }

  private static int replicates(Step step) {
    return assertInstanceOf(Step.Replicate.class, step).replicationFactor();
  }
}
