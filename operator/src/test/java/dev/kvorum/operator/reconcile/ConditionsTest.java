package dev.kvorum.operator.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.operator.plan.DesiredState;
import dev.kvorum.operator.plan.ObservedState;
import dev.kvorum.operator.plan.ObservedState.Cluster;
import dev.kvorum.operator.plan.Reason;
import dev.kvorum.operator.plan.Step;
import io.fabric8.kubernetes.api.model.Condition;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ConditionsTest {

  private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
  private static final DesiredState DESIRED =
      new DesiredState("kv", 3, 4, 3, "rocksdb", 1, false, false, false, false, "a");
  private static final StepOutcome IDLE =
      new StepOutcome(StepOutcome.Phase.IDLE, "AsWanted", "all is well");

  @Test
  void clusterIsReadyWhenAllWantedNodesServe() {
    List<Condition> conditions = conditions(seen(3, true), IDLE, List.of(), NOON);
    assertEquals("True NodesServe 3 of 3 nodes serve", text(conditions, "Ready"));
    assertEquals("False AsWanted all is well", text(conditions, "Progressing"));
    assertEquals("False NodesServe no node is missing", text(conditions, "Degraded"));
    assertEquals("True Accepted the spec can be carried out", text(conditions, "Accepted"));
  }

  @Test
  void missingNodeIsNamedWithItsTrouble() {
    StepOutcome waits = StepOutcome.waiting(Reason.NODE_DOWN, "kv-2 does not run");
    List<Condition> conditions = conditions(seen(2, true), waits, List.of(), NOON);
    assertEquals(
        "False NodeDown 2 of 3 nodes serve: kv-2 doesn't serve: ErrImagePull",
        text(conditions, "Ready"));
    assertEquals("True NodeDown kv-2 doesn't serve: ErrImagePull", text(conditions, "Degraded"));
    assertEquals("True NodeDown kv-2 does not run", text(conditions, "Progressing"));
  }

  @Test
  void allNodesThatAreDownAreNamedThoughTheStepWaitsForAnotherAndAPodIsStillReady() {
    ObservedState pods = seen(2, true);
    var cutOff = new ObservedState.Member("a", 1, false, false, false, 4, 0, true);
    var cluster =
        new Cluster(
            List.of(cutOff),
            4,
            3,
            0,
            "rocksdb",
            true,
            false,
            Optional.empty(),
            List.of(),
            false,
            List.of(),
            false);
    var seen =
        new ObservedState(
            pods.journal(),
            pods.statefulSetReplicas(),
            pods.volumes(),
            pods.pods(),
            Optional.of(cluster));

    List<Condition> conditions =
        conditions(
            seen, StepOutcome.waiting(Reason.NODE_DOWN, "kv-0 lacks entries"), List.of(), NOON);

    String down = "kv-1 can't be reached by the other nodes; kv-2 doesn't serve: ErrImagePull";
    assertEquals("False NodeDown 1 of 3 nodes serve: " + down, text(conditions, "Ready"));
    assertEquals("True NodeDown " + down, text(conditions, "Degraded"));
  }

  @Test
  void nothingServesWithoutACoordinator() {
    assertEquals(0, Conditions.serving(DESIRED, seen(3, false)));
  }

  @Test
  void nodesThatCannotBeAskedAreUnknownAndNotDown() {
    StepOutcome waits = StepOutcome.waiting(Reason.UNREACHABLE, "none answers");
    String rest =
        " of 3 pods are ready, and the operator can't ask whether their nodes serve: none answers";

    assertEquals(
        "Unknown ClusterUnreachable 3" + rest,
        text(conditions(seen(3, false), waits, List.of(), NOON), "Ready"));
    assertEquals(
        "False ClusterUnreachable 2" + rest,
        text(conditions(seen(2, false), waits, List.of(), NOON), "Ready"));
    assertEquals(
        "False ClusterUnreachable 0 of 3 nodes serve: none answers",
        text(conditions(seen(0, false), waits, List.of(), NOON), "Ready"));
  }

  @Test
  void nodeThatIsToLeaveTakesThePlaceOfNone() {
    DesiredState two =
        new DesiredState("kv", 2, 4, 1, "rocksdb", 1, false, false, false, false, "a");
    assertEquals(2, Conditions.serving(two, seen(3, true)));
  }

  @Test
  void refusedSpecIsNotAcceptedAndNothingProgresses() {
    StepOutcome refused =
        new StepOutcome(StepOutcome.Phase.REFUSED, Reason.SPEC_DIFFERS.word(), "another engine");
    List<Condition> conditions = conditions(seen(3, true), refused, List.of(), NOON);
    assertEquals("False SpecDiffers another engine", text(conditions, "Accepted"));
    assertEquals("False SpecDiffers another engine", text(conditions, "Progressing"));
  }

  @Test
  void unmetStepsAppearInAcceptedWhileProgressContinues() {
    StepOutcome restarts =
        StepOutcome.waiting(Reason.NO_PERMIT, "kv-2")
            .withUnmet(
                List.of(
                    new Step.Refuse(Reason.GROWTH_REFUSED, "no resize"),
                    new Step.Refuse(Reason.APPLY_REFUSED, "Ingress kv: no such host")));
    List<Condition> conditions = conditions(seen(3, true), restarts, List.of(), NOON);
    assertEquals(
        "False GrowthRefused no resize; Ingress kv: no such host", text(conditions, "Accepted"));
    assertEquals("True NoPermit kv-2", text(conditions, "Progressing"));
  }

  @Test
  void allIsNotAsWantedWhileSomethingStaysUndone() {
    StepOutcome refused =
        IDLE.withUnmet(List.of(new Step.Refuse(Reason.APPLY_REFUSED, "no such host")));
    List<Condition> conditions = conditions(seen(3, true), refused, List.of(), NOON);
    assertEquals("False ApplyRefused no such host", text(conditions, "Accepted"));
    assertEquals("False ApplyRefused no such host", text(conditions, "Progressing"));
    assertEquals("True NodesServe 3 of 3 nodes serve", text(conditions, "Ready"));
  }

  @Test
  void disruptionAllowedNamesTheReasonThatBlocksEviction() {
    ObservedState formed = formed(seen(3, true));
    assertEquals(
        "False Joining kv-0 has not joined the cluster yet",
        text(conditions(formed, IDLE, List.of(), NOON), "DisruptionAllowed"));
    assertEquals(
        "False Starting no node of a formed cluster runs",
        text(conditions(seen(3, true), IDLE, List.of(), NOON), "DisruptionAllowed"));
  }

  private static ObservedState formed(ObservedState seen) {
    return new ObservedState(
        Optional.of(new ObservedState.Journal(3, OptionalInt.empty(), Set.of())),
        seen.statefulSetReplicas(),
        seen.volumes(),
        seen.pods(),
        seen.cluster());
  }

  @Test
  void aFailedObservationSetsDegradedAndKeepsEarlierConditions() {
    List<Condition> before = conditions(seen(3, true), IDLE, List.of(), NOON);
    List<Condition> blind =
        Conditions.ofFailedObservation(
            new ConditionMetadata(8, before, NOON), "ConfigMap kv-bootstrap holds no JSON");
    assertEquals(
        "True LookFailed the cluster's state can't be read: ConfigMap kv-bootstrap holds no JSON",
        text(blind, "Degraded"));
    assertEquals(8, find(blind, "Degraded").getObservedGeneration());
    assertEquals("True NodesServe 3 of 3 nodes serve", text(blind, "Ready"));
    assertEquals(7, find(blind, "Ready").getObservedGeneration());
    assertEquals(before.size(), blind.size());
  }

  @Test
  void timeIsThatOfTheLastChange() {
    List<Condition> first = conditions(seen(3, true), IDLE, List.of(), NOON);
    Instant later = NOON.plusSeconds(60);
    List<Condition> second = conditions(seen(3, true), IDLE, first, later);
    assertEquals(NOON.toString(), find(second, "Ready").getLastTransitionTime());
    List<Condition> third =
        conditions(seen(2, true), StepOutcome.waiting(Reason.NODE_DOWN, "x"), second, later);
    assertEquals(later.toString(), find(third, "Ready").getLastTransitionTime());
    assertEquals(7, find(third, "Ready").getObservedGeneration());
  }

  private static List<Condition> conditions(
      ObservedState seen, StepOutcome stepOutcome, List<Condition> before, Instant now) {
    return new Conditions(
            DESIRED,
            seen,
            stepOutcome,
            new ConditionMetadata(7, before, now),
            new Conditions.Nodes() {
              @Override
              public String placedName(int ordinal) {
                return "kv-" + ordinal;
              }

              @Override
              public boolean isOnItsWay(int ordinal) {
                return false;
              }
            })
        .all();
  }

  private static ObservedState seen(int serving, boolean coordinatorHeard) {
    var pods = new TreeMap<Integer, ObservedState.Pod>();
    for (int ordinal = 0; ordinal < 3; ordinal++) {
      boolean serves = ordinal < serving;
      pods.put(
          ordinal,
          new ObservedState.Pod(
              "a",
              serves,
              serves,
              false,
              false,
              serves ? Optional.empty() : Optional.of("ErrImagePull"),
              Optional.empty()));
    }
    Cluster cluster =
        new Cluster(
            List.of(),
            4,
            3,
            0,
            "rocksdb",
            coordinatorHeard,
            true,
            Optional.empty(),
            List.of(),
            false,
            List.of(),
            false);
    return new ObservedState(
        Optional.empty(), OptionalInt.of(3), new TreeMap<>(), pods, Optional.of(cluster));
  }

  private static String text(List<Condition> conditions, String type) {
    Condition condition = find(conditions, type);
    return condition.getStatus() + " " + condition.getReason() + " " + condition.getMessage();
  }

  private static Condition find(List<Condition> conditions, String type) {
    return conditions.stream()
        .filter(each -> each.getType().equals(type))
        .findFirst()
        .orElseThrow();
  }
}
