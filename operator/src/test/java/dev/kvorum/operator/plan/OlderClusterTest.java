package dev.kvorum.operator.plan;

import static dev.kvorum.operator.plan.PlannerFixture.change;
import static dev.kvorum.operator.plan.PlannerFixture.desired;
import static dev.kvorum.operator.plan.PlannerFixture.down;
import static dev.kvorum.operator.plan.PlannerFixture.left;
import static dev.kvorum.operator.plan.PlannerFixture.refuses;
import static dev.kvorum.operator.plan.PlannerFixture.waiting;
import static dev.kvorum.operator.plan.PlannerFixture.waits;
import static dev.kvorum.operator.plan.PlannerFixture.well;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.api.OperatorVersion;
import dev.kvorum.operator.plan.ObservedState.Floor;
import dev.kvorum.operator.plan.ObservedState.Standing;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Three pods have template "a", and the spec has a new image, and so template "b". */
class OlderClusterTest {

  private static final DesiredState NEW = change(desired(3), "b", false, false, false);

  private final PlannerFixture cluster = well(3);

  @ParameterizedTest
  @EnumSource(names = {"BELOW", "WAS_BELOW", "UNKNOWN"})
  void noPodIsRestartedReplacedOrAddedAndTheStatusNamesBothWays(Standing standing) {
    cluster.floor = unasked(standing);
    Step step = cluster.next(change(desired(5), "b", false, false, true));
    assertTrue(step instanceof Step.Wait || step instanceof Step.Refuse, step::toString);
    assertTrue(
        step.because().matches(".*roll through each release.*kubectl annotate.*"), step::because);
    assertEquals(Optional.empty(), Evictions.of(NEW, cluster.observed()).blocked());

    cluster.pods.put(1, down("a", "CrashLoopBackOff"));
    assertEquals(step.getClass(), cluster.next(NEW).getClass());
    assertFalse(OlderCluster.isUpgrading(NEW, cluster.observed()));
  }

  @Test
  void onRequestAllPodsStopOnceAndStartAgain() {
    cluster.floor = asked(Standing.BELOW);
    assertEquals(0, nodes(cluster.next(NEW)));

    cluster.set = OptionalInt.of(0);
    assertEquals(Reason.BELOW_FLOOR, waits(cluster.next(NEW)));
    cluster.pods.replaceAll((_, pod) -> pod.ending());
    assertEquals(Reason.BELOW_FLOOR, waits(cluster.next(NEW)));

    cluster.floor = asked(Standing.WAS_BELOW);
    cluster.pods.clear();
    cluster.pods.put(2, down("a", "its machine is lost").ending());
    assertEquals(3, nodes(cluster.next(NEW)));

    cluster.set = OptionalInt.of(3);
    cluster.pods.put(0, waiting("b", "n0"));
    cluster.pods.put(1, waiting("b", "n1"));
    Step step = cluster.next(NEW);
    assertEquals(Reason.BELOW_FLOOR, waits(step));
    assertTrue(step.because().matches(".*upgrade-without.*kv-2 is being stopped.*"), step::because);

    DesiredState without = change(NEW, "with upgrade-without", false, false, false);
    assertEquals(0, nodes(cluster.next(without)));
  }

  @Test
  void aRequestThatStaysStopsNoClusterAtTheFloor() {
    cluster.floor = asked(Standing.REACHED);
    assertInstanceOf(Step.Restart.class, cluster.next(NEW));
  }

  @ParameterizedTest
  @EnumSource(names = {"WAS_BELOW", "UNKNOWN"})
  void podsThatServeStopOnlyIfANodeConfirmsTheLevel(Standing standing) {
    cluster.floor = asked(standing);
    assertFalse(cluster.next(NEW) instanceof Step.Scale);
    cluster.pods.replaceAll((_, _) -> down("a", "CrashLoopBackOff"));
    assertEquals(0, nodes(cluster.next(NEW)));
  }

  @Test
  void aRequestForAnotherReleaseOrWithAnOldImageIsRefused() {
    cluster.floor = new Floor(Standing.BELOW, Optional.of("0.7.0"), Optional.empty());
    assertTrue(cluster.next(NEW).because().contains("refused, since the annotation names '0.7.0'"));
    cluster.floor =
        new Floor(Standing.BELOW, Optional.of(OperatorVersion.NUMBER), Optional.of("0.7.0"));
    assertTrue(
        cluster.next(NEW).because().contains("refused, since spec.image is of release 0.7.0"));
  }

  @Test
  void aHeldClusterHibernatesAndWakesWithItsOwnTemplate() {
    cluster.floor = unasked(Standing.BELOW);
    Step stop = cluster.next(change(NEW, "b", false, true, false));
    assertEquals(0, assertInstanceOf(Step.ScaleUnchanged.class, stop).nodes());
    cluster.floor = unasked(Standing.UNKNOWN);
    cluster.set = OptionalInt.of(0);
    cluster.pods.clear();
    assertEquals(3, assertInstanceOf(Step.ScaleUnchanged.class, cluster.next(NEW)).nodes());
  }

  @Test
  void aResourceThatIsAppliedAgainIsUpgradedOnlyOnRequest() {
    PlannerFixture volumes = left(3);
    volumes.floor = unasked(Standing.WAS_BELOW);
    assertEquals(Reason.BELOW_FLOOR, refuses(volumes.next(NEW)));
    volumes.floor = new Floor(Standing.WAS_BELOW, Optional.empty(), Optional.of("0.6.0"));
    assertEquals(3, nodes(volumes.next(NEW)));
    volumes.floor = asked(Standing.WAS_BELOW);
    assertEquals(3, nodes(volumes.next(NEW)));
  }

  @Test
  void withoutItsRecordNoPodIsReplaced() {
    cluster.floor = asked(Standing.BELOW);
    cluster.journal = Optional.empty();
    cluster.pods.put(1, down("a", "CrashLoopBackOff"));
    assertEquals(Reason.RECORD_LOST, refuses(cluster.next(NEW)));
  }

  private static Floor unasked(Standing standing) {
    return new Floor(standing, Optional.empty(), Optional.empty());
  }

  private static Floor asked(Standing standing) {
    return new Floor(standing, Optional.of(OperatorVersion.NUMBER), Optional.empty());
  }

  private static int nodes(Step step) {
    return assertInstanceOf(Step.Scale.class, step).nodes();
  }
}
