package dev.kvorum.operator.plan;

import static dev.kvorum.operator.plan.OperatorSimulation.desired;
import static dev.kvorum.operator.plan.PlannerFixture.down;
import static dev.kvorum.operator.plan.PlannerFixture.pod;
import static dev.kvorum.operator.plan.PlannerFixture.waiting;
import static dev.kvorum.operator.plan.PlannerFixture.waits;
import static dev.kvorum.operator.plan.PlannerFixture.well;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;

/** When a pod that doesn't run is replaced, and the messages when too few pods run. */
class PodRepairTest {

  @Test
  void nodeThatCrashesIsNotMadeAnewForASpecThatNoPodCanRunBy() {
    PlannerFixture plannerFixture = well(3);
    plannerFixture.coordinatorHeard = false;
    plannerFixture.pods.put(1, down("a", "CrashLoopBackOff"));
    plannerFixture.pods.put(2, down("b", "Unschedulable"));
    assertEquals(Reason.NO_COORDINATOR, waits(plannerFixture.next(desired(3, 4, "b"))));
    plannerFixture.pods.remove(2); // couldn't be created, as with a full quota
    assertEquals(Reason.NO_COORDINATOR, waits(plannerFixture.next(desired(3, 4, "b"))));
    plannerFixture.pods.put(2, pod("b", "n2"));
    assertEquals(1, ((Step.Replace) plannerFixture.next(desired(3, 4, "b"))).ordinal());
  }

  @Test
  void badImageOfAllNodesIsTakenBackAtOneAfterTheOther() {
    PlannerFixture plannerFixture = well(3);
    plannerFixture.members.clear();
    plannerFixture.pods.replaceAll((_, _) -> down("b", "ImagePullBackOff"));
    assertEquals(0, ((Step.Replace) plannerFixture.next(desired(3, 4, "a"))).ordinal());
    plannerFixture.pods.put(0, ending("b"));
    assertEquals(Reason.UNREACHABLE, waits(plannerFixture.next(desired(3, 4, "a"))));
    plannerFixture.pods.put(0, down("a", "ContainerCreating"));
    assertEquals(Reason.UNREACHABLE, waits(plannerFixture.next(desired(3, 4, "a"))));
    plannerFixture.pods.put(0, pod("a", "n0"));
    assertEquals(1, ((Step.Replace) plannerFixture.next(desired(3, 4, "a"))).ordinal());
  }

  /** The fourth pod can't be scheduled with any spec. */
  @Test
  void badImageIsTakenBackBesideANodeThatHoldsNothing() {
    PlannerFixture plannerFixture = well(4).spare(3, down("a", "Unschedulable"));
    plannerFixture.whole = false;
    plannerFixture.pods.put(2, down("b", "ImagePullBackOff"));
    assertEquals(2, ((Step.Replace) plannerFixture.next(desired(4, 4, "a"))).ordinal());
  }

  /** Its machine doesn't respond, and the other two nodes are needed. */
  @Test
  void badImageIsTakenBackAlthoughAnotherPodCanNotEnd() {
    PlannerFixture plannerFixture = well(3);
    plannerFixture.pods.put(0, ending("a"));
    plannerFixture.pods.put(2, down("b", "ImagePullBackOff"));
    assertEquals(2, ((Step.Replace) plannerFixture.next(desired(3, 4, "a"))).ordinal());
  }

  private static ObservedState.Pod ending(String template) {
    return new ObservedState.Pod(
        template, false, false, true, false, Optional.empty(), Optional.empty());
  }

  @Test
  void lostMajorityIsNamedAlthoughTheLastNodeStillAnswers() {
    PlannerFixture plannerFixture = well(3);
    plannerFixture.coordinatorHeard = false;
    plannerFixture.pods.put(1, waiting("a", "new1"));
    assertEquals(Reason.NO_COORDINATOR, waits(plannerFixture.next(desired(3, 4, "a"))));
    plannerFixture.pods.put(2, waiting("a", "new2"));
    Step.Refuse refuse =
        assertInstanceOf(Step.Refuse.class, plannerFixture.next(desired(3, 4, "a")));
    assertEquals(Reason.QUORUM_LOST, refuse.reason());
    assertTrue(
        refuse.toString().contains("empty claims are data-kv-1, data-kv-2."), refuse::toString);
  }

  @Test
  void aClusterWithoutQuorumNamesItsEmptyClaimsAndThePageIfPodsCannotRun() {
    PlannerFixture plannerFixture = well(3);
    plannerFixture.coordinatorHeard = false;
    String noLeader = "the nodes that answer don't reach the leader of shard 0";
    assertEquals(noLeader, plannerFixture.next(desired(3, 4, "a")).because());
    plannerFixture.pods.put(1, waiting("a", "new1"));
    plannerFixture.pods.put(2, down("a", "its machine is not ready"));
    assertEquals(
        noLeader
            + "; kv-2: its machine is not ready. The empty claims are data-kv-1. If machines or volumes are gone for good, delete nothing, and find your case in docs/operate/disaster-recovery.md",
        plannerFixture.next(desired(3, 4, "a")).because());
  }

  @Test
  void newNodesThatWaitToJoinAreNotTakenForLostOnes() {
    PlannerFixture plannerFixture = well(7);
    plannerFixture.coordinatorHeard = false;
    plannerFixture.members.removeIf(member -> member.ordinal() > 2);
    plannerFixture.pods.tailMap(3).replaceAll((ordinal, _) -> waiting("a", "new" + ordinal));
    assertEquals(Reason.NO_COORDINATOR, waits(plannerFixture.next(desired(7, 4, "a"))));
  }
}
