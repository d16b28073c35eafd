package dev.kvorum.operator.plan;

import static dev.kvorum.operator.plan.PlannerFixture.down;
import static dev.kvorum.operator.plan.PlannerFixture.empty;
import static dev.kvorum.operator.plan.PlannerFixture.well;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.operator.plan.ObservedState.Member;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** safety rule 18: no pod is evicted while a node with replicas is down or lags. */
class EvictionsTest {

  @Test
  void onePodMayGoWhileAllNodesServeAndHaveCaughtUp() {
    assertEquals(Optional.empty(), blocked(well(3)));
  }

  @Test
  void noneMayGoBesideANodeThatIsMissed() {
    PlannerFixture down = well(4);
    down.pods.put(3, down("a", "Unschedulable"));
    assertEquals(Optional.of(Reason.NODE_DOWN), blocked(down));
    PlannerFixture lags =
        well(3).member(1, each -> new Member("n1", 1, false, false, true, 4, 0, true));
    assertEquals(Optional.of(Reason.CATCHING_UP), blocked(lags));
    PlannerFixture restarts = well(3);
    restarts.permit = Optional.of("n1");
    assertEquals(Optional.of(Reason.PERMIT_OUT), blocked(restarts));
  }

  @Test
  void noneMayGoWhenTheOperatorIsAboutToRestartOne() {
    assertEquals(
        Optional.of(Reason.PERMIT_OUT), blocked(well(3), OperatorSimulation.desired(3, 4, "b")));
  }

  @Test
  void podThatFoundNoMachineKeepsNoOtherFromMoving() {
    PlannerFixture plannerFixture = well(4).spare(3, down("a", "Unschedulable"));
    assertEquals(Optional.empty(), blocked(plannerFixture));
    assertEquals(
        Set.of(3),
        Evictions.of(OperatorSimulation.desired(4, 4, "a"), plannerFixture.observed()).spare());
    plannerFixture.whole = false;
    assertEquals(Optional.of(Reason.NODE_DOWN), blocked(plannerFixture));
    assertEquals(
        Set.of(),
        Evictions.of(OperatorSimulation.desired(4, 4, "a"), plannerFixture.observed()).spare());
  }

  @Test
  void singleReplicasStayUnlessTheSpecLetsThemBeAway() {
    assertEquals(Optional.of(Reason.SINGLE_REPLICA), blocked(well(3), single(false)));
    assertEquals(Optional.empty(), blocked(well(3), single(true)));
  }

  @Test
  void noneMayGoWhereNobodySaysHowTheClusterIs() {
    assertEquals(Optional.of(Reason.STARTING), blocked(empty(3)));
    PlannerFixture plannerFixture = well(3);
    plannerFixture.coordinatorHeard = false;
    assertEquals(Optional.of(Reason.UNREACHABLE), blocked(plannerFixture));
  }

  private static DesiredState single(boolean mayInterrupt) {
    return new DesiredState(
        "kv", 3, 4, 1, "rocksdb", 1L << 40, false, true, false, mayInterrupt, "a");
  }

  private static Optional<Reason> blocked(PlannerFixture plannerFixture) {
    return blocked(plannerFixture, OperatorSimulation.desired(3, 4, "a"));
  }

  private static Optional<Reason> blocked(
      PlannerFixture plannerFixture, DesiredState desiredState) {
    return Evictions.of(desiredState, plannerFixture.observed()).blocked().map(Step.Wait::reason);
  }
}
