package dev.kvorum.operator.plan;

import static dev.kvorum.operator.plan.PlannerFixture.refuses;
import static dev.kvorum.operator.plan.PlannerFixture.well;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.plan.ObservedState.Claim;
import dev.kvorum.operator.plan.ObservedState.Shortfall;
import dev.kvorum.operator.plan.ObservedState.Volume;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A {@code storage.size} that was ten times too large by mistake, and is corrected. */
class GrowthCancellationTest {

  private static final long GIB = 1L << 30;
  private static final long MIB = 1L << 20;

  @Test
  void volumesThatHaveNotGrownAskForTheSmallestThatKubernetesLetsThemAskFor() {
    PlannerFixture plannerFixture = scene(growing(10, 100), growing(10, 100), growing(10, 100));
    assertEquals(
        Map.of(0, 10 * GIB + MIB, 1, 10 * GIB + MIB, 2, 10 * GIB + MIB),
        cancelled(plannerFixture, 10));
    assertEquals(Map.of(0, 20 * GIB, 1, 20 * GIB, 2, 20 * GIB), cancelled(plannerFixture, 20));
  }

  @Test
  void volumeThatAsksForTheLeastMoreIsAsWanted() {
    Volume back = growing(10 * GIB, 10 * GIB + MIB, Optional.of("Resizing"));
    Volume grown = new Volume(10 * GIB + MIB, Claim.BOUND, Optional.empty());
    assertInstanceOf(Step.Idle.class, scene(back, grown, has(10)).next(desired(10)));
  }

  @Test
  void volumesThatHaveGrownStayAndTheOthersGoBack() {
    PlannerFixture plannerFixture = scene(has(100), growing(10, 100), growing(50, 100));
    assertEquals(Map.of(1, 10 * GIB + MIB, 2, 50 * GIB + MIB), cancelled(plannerFixture, 10));
    plannerFixture.volumes.put(1, growing(10 * GIB, 10 * GIB + MIB, Optional.empty()));
    plannerFixture.volumes.put(2, growing(50 * GIB, 50 * GIB + MIB, Optional.empty()));
    Step step = plannerFixture.next(desired(10));
    assertEquals(Reason.VOLUMES_LARGER, refuses(step));
    assertTrue(step.because().contains("ordinals [0, 2]"), step.because());
  }

  @Test
  void apiServerThatTakesNothingBackIsNamedAndHoldsNothingUp() {
    Volume refused =
        new Volume(
            100 * GIB,
            Claim.BOUND,
            Optional.of("field can not be less than previous value"),
            growing(10, 100).shortfall());
    PlannerFixture plannerFixture = scene(refused, growing(10, 100), has(10));
    assertEquals(Map.of(1, 10 * GIB + MIB), cancelled(plannerFixture, 10));
    plannerFixture.volumes.put(1, has(10));
    Step step = plannerFixture.next(desired(10));
    assertEquals(Reason.GROWTH_NOT_CANCELLED, refuses(step));
    assertTrue(step.because().contains("ordinals [0]"), step.because());
    assertTrue(step.because().contains("from Kubernetes 1.34 on: field can not be"));
    DesiredState more =
        new DesiredState("kv", 5, 4, 3, "rocksdb", 10 * GIB, false, false, false, false, "a");
    assertInstanceOf(Step.Scale.class, plannerFixture.next(more));
  }

  @Test
  void growthIsTakenBackWhileTheClusterIsNotWell() {
    PlannerFixture plannerFixture = scene(growing(10, 100), has(10), has(10));
    plannerFixture.members.clear();
    plannerFixture.pods.clear();
    assertEquals(Map.of(0, 10 * GIB + MIB), cancelled(plannerFixture, 10));
  }

  private static Map<Integer, Long> cancelled(PlannerFixture plannerFixture, long gib) {
    return assertInstanceOf(Step.CancelGrowth.class, plannerFixture.next(desired(gib))).bytes();
  }

  private static PlannerFixture scene(Volume... volumes) {
    PlannerFixture plannerFixture = well(volumes.length);
    for (int ordinal = 0; ordinal < volumes.length; ordinal++) {
      plannerFixture.volumes.put(ordinal, volumes[ordinal]);
    }
    return plannerFixture;
  }

  private static Volume has(long gib) {
    return new Volume(gib * GIB, Claim.BOUND, Optional.empty());
  }

  private static Volume growing(long hasGib, long asksGib) {
    return growing(hasGib * GIB, asksGib * GIB, Optional.empty());
  }

  private static Volume growing(long has, long asks, Optional<String> why) {
    return new Volume(
        asks, Claim.BOUND, Optional.empty(), Optional.of(new Shortfall(has, has + " bytes", why)));
  }

  private static DesiredState desired(long gib) {
    return new DesiredState("kv", 3, 4, 3, "rocksdb", gib * GIB, false, false, false, false, "a");
  }
}
