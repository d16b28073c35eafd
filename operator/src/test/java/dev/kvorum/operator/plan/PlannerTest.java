package dev.kvorum.operator.plan;

import static dev.kvorum.operator.plan.PlannerFixture.change;
import static dev.kvorum.operator.plan.PlannerFixture.desired;
import static dev.kvorum.operator.plan.PlannerFixture.down;
import static dev.kvorum.operator.plan.PlannerFixture.draining;
import static dev.kvorum.operator.plan.PlannerFixture.pod;
import static dev.kvorum.operator.plan.PlannerFixture.refuses;
import static dev.kvorum.operator.plan.PlannerFixture.volume;
import static dev.kvorum.operator.plan.PlannerFixture.waits;
import static dev.kvorum.operator.plan.PlannerFixture.well;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.plan.ObservedState.Claim;
import dev.kvorum.operator.plan.ObservedState.Member;
import dev.kvorum.operator.plan.ObservedState.Volume;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** The next step for a given state. */
class PlannerTest {

  @Test
  void nothingIsDoneWhenAllIsAsWanted() {
    assertInstanceOf(Step.Idle.class, well(3).next(desired(3)));
  }

  @Test
  void nothingIsDoneWhilePaused() {
    DesiredState paused = change(desired(5), "b", true, false, false);
    assertEquals(Reason.PAUSED, waits(well(3).next(paused)));
    assertEquals(Reason.PAUSED, waits(new PlannerFixture().next(paused)));
  }

  @Nested
  class Sizes {

    @Test
    void volumesGrowBeforeAnythingAsksForHealth() {
      PlannerFixture plannerFixture = well(3);
      plannerFixture.members.clear();
      plannerFixture.pods.clear();
      plannerFixture.volumes.put(1, volume(Claim.BOUND));
      assertEquals(1, ((Step.Grow) plannerFixture.next(desired(3))).ordinals().first());
    }

    @Test
    void volumesNeverShrinkAndKeepNothingElseFromBeingDone() {
      PlannerFixture plannerFixture = well(3);
      plannerFixture.volumes.put(1, new Volume(1L << 50, Claim.BOUND, Optional.empty()));
      assertEquals(Reason.VOLUMES_LARGER, refuses(plannerFixture.next(desired(3))));
      assertInstanceOf(Step.Scale.class, plannerFixture.next(desired(5)));
    }

    @Test
    void growthThatIsRefusedKeepsNothingElseFromBeingDone() {
      PlannerFixture plannerFixture = well(3);
      plannerFixture.volumes.put(
          0, new Volume(PlannerFixture.SIZE, Claim.BOUND, Optional.of("no resize")));
      assertEquals(Reason.GROWTH_REFUSED, refuses(plannerFixture.next(desired(3))));
      assertTrue(
          plannerFixture
              .next(desired(3))
              .because()
              .endsWith("ordinals [0] can't grow to spec.storage.size: no resize"));
      assertInstanceOf(
          Step.Restart.class, plannerFixture.next(OperatorSimulation.desired(3, 4, "b")));
      assertInstanceOf(Step.Scale.class, plannerFixture.next(desired(5)));
      plannerFixture.running = List.of("move");
      assertEquals(
          Reason.RESHAPING, waits(plannerFixture.next(OperatorSimulation.desired(3, 4, "b"))));
    }

    @Test
    void volumesThatMayGrowDoBesidesThoseThatMayNot() {
      PlannerFixture plannerFixture = well(3);
      plannerFixture.volumes.put(
          0, new Volume(PlannerFixture.SIZE, Claim.BOUND, Optional.of("no resize")));
      plannerFixture.volumes.put(2, volume(Claim.BOUND));
      assertEquals(Set.of(2), ((Step.Grow) plannerFixture.next(desired(3))).ordinals());
    }

    @Test
    void growthThatTheStorageIsAtIsWaitedForAndHoldsNothingUp() {
      PlannerFixture plannerFixture = well(3);
      plannerFixture.volumes.put(1, small(Optional.of("Resizing")));
      Step.Wait wait = (Step.Wait) plannerFixture.next(desired(3));
      assertEquals(Reason.VOLUMES_GROWING, wait.reason());
      assertEquals("volumes are still growing: kv-1 has 1Gi (Resizing)", wait.because());
      assertInstanceOf(
          Step.Restart.class, plannerFixture.next(OperatorSimulation.desired(3, 4, "b")));
    }

    @Test
    void volumeThatNobodyGrowsIsNotCalledGrown() {
      PlannerFixture plannerFixture = well(3);
      plannerFixture.volumes.put(1, small(Optional.empty()));
      Step.Idle idle = (Step.Idle) plannerFixture.next(desired(3));
      assertTrue(idle.because().endsWith("the storage doesn't say why: kv-1 has 1Gi"));
    }

    private static Volume small(Optional<String> why) {
      return new Volume(
          1L << 40,
          Claim.BOUND,
          Optional.empty(),
          Optional.of(new ObservedState.Shortfall(1L << 30, "1Gi", why)));
    }

    /** A new node's claim requests the original size, and may request more once it is bound. */
    @Test
    void aVolumeThatIsNotThereYetIsNotAskedToGrow() {
      PlannerFixture plannerFixture = well(3);
      plannerFixture.volumes.put(2, volume(Claim.PENDING));
      assertInstanceOf(Step.Idle.class, plannerFixture.next(desired(3)));
    }

    @Test
    void moreNodesComeAtOnce() {
      assertEquals(5, ((Step.Scale) well(3).next(desired(5))).nodes());
    }

    @Test
    void highestNodeIsDrainedBeforeItsPodGoes() {
      Step.Drain drain = (Step.Drain) well(5).next(desired(3));
      assertEquals(4, drain.ordinal());
    }

    @Test
    void fullNodeKeepsItsPod() {
      PlannerFixture plannerFixture = well(5).noted(5, 4).member(4, each -> draining(each, 1));
      assertEquals(Reason.DRAINING, waits(plannerFixture.next(desired(3))));
    }

    @Test
    void emptyNodeLosesItsPodFirstAndThenLeaves() {
      PlannerFixture plannerFixture = well(5).noted(5, 4).member(4, each -> draining(each, 0));
      assertEquals(4, ((Step.Scale) plannerFixture.next(desired(3))).nodes());
      plannerFixture.set = OptionalInt.of(4);
      plannerFixture.noted(4, 4);
      assertEquals(Reason.DRAINING, waits(plannerFixture.next(desired(3))));
      plannerFixture.pods.remove(4);
      assertEquals("n4", ((Step.Remove) plannerFixture.next(desired(3))).node());
    }

    @Test
    void reversedScaleTakesTheDrainBack() {
      PlannerFixture plannerFixture = well(5).noted(5, 4).member(4, each -> draining(each, 2));
      assertEquals(List.of("n4"), ((Step.Undrain) plannerFixture.next(desired(5))).nodes());
    }

    @Test
    void drainThatSomebodyElseAskedForIsTheirs() {
      PlannerFixture plannerFixture = well(3).member(1, each -> draining(each, 2));
      assertInstanceOf(Step.Idle.class, plannerFixture.next(desired(3)));
    }

    @Test
    void nodeIsNotDrainedWhileAnotherIsDown() {
      PlannerFixture plannerFixture = well(5);
      plannerFixture.pods.put(1, down("a", "CrashLoopBackOff"));
      assertEquals(Reason.NODE_DOWN, waits(plannerFixture.next(desired(3))));
    }

    @Test
    void volumeOfANodeThatLeftIsKeptUnlessTheSpecDeletesIt() {
      PlannerFixture plannerFixture = well(3);
      plannerFixture.volumes.put(3, volume(Claim.BOUND));
      assertInstanceOf(Step.Idle.class, plannerFixture.next(desired(3)));
      DesiredState deletes =
          new DesiredState("kv", 3, 4, 3, "rocksdb", 1L << 40, true, false, false, false, "a");
      assertEquals(3, ((Step.Discard) plannerFixture.next(deletes)).ordinal());
    }

    @Test
    void hibernationStopsAllAndComesBackAsManyAsThereWere() {
      assertEquals(
          0, ((Step.Scale) well(5).next(change(desired(5), "a", false, true, false))).nodes());
      PlannerFixture asleep = well(5);
      asleep.set = OptionalInt.of(0);
      asleep.pods.clear();
      asleep.members.clear();
      DesiredState sleeping = change(desired(3), "a", false, true, false);
      assertEquals(Reason.HIBERNATING, waits(asleep.next(sleeping)));
      assertEquals(5, ((Step.Scale) asleep.next(desired(3))).nodes());
    }

    @Test
    void numberThatSomebodyGaveToTheStatefulSetIsNotDesired() {
      PlannerFixture plannerFixture = well(3);
      plannerFixture.set = OptionalInt.of(1);
      assertEquals(3, ((Step.Scale) plannerFixture.next(desired(3))).nodes());
    }
  }

  @Nested
  class Reshards {

    @Test
    void otherNumberOfShardsIsAskedFor() {
      assertEquals(
          8, ((Step.Reshard) well(3).next(OperatorSimulation.desired(3, 8, "a"))).shards());
    }

    @Test
    void moreShardsComeAfterARollAndFewerBeforeIt() {
      assertInstanceOf(Step.Restart.class, well(3).next(OperatorSimulation.desired(3, 8, "b")));
      assertInstanceOf(Step.Reshard.class, well(3).next(OperatorSimulation.desired(3, 2, "b")));
    }

    @Test
    void changeOfMindIsToldAtOnce() {
      PlannerFixture plannerFixture = well(3);
      plannerFixture.shards = 8;
      plannerFixture.resharding = true;
      plannerFixture.running = List.of("reshard");
      assertEquals(
          2, ((Step.Reshard) plannerFixture.next(OperatorSimulation.desired(3, 2, "a"))).shards());
    }

    @Test
    void noNodeRestartsOrLeavesDuringAReshard() {
      PlannerFixture cluster = well(4);
      cluster.resharding = true;
      cluster.running = List.of("reshard");
      DesiredState upgraded = OperatorSimulation.desired(4, 4, "b");
      assertEquals(Reason.RESHAPING, waits(cluster.next(upgraded)));
      assertEquals(Reason.RESHAPING, waits(cluster.next(desired(3))));
    }

    @Test
    void reshardWaitsForADrain() {
      PlannerFixture plannerFixture = well(5).noted(5, 4).member(4, each -> draining(each, 2));
      assertEquals(
          Reason.DRAINING, waits(plannerFixture.next(OperatorSimulation.desired(4, 8, "a"))));
    }
  }

  @Nested
  class Rolls {

    @Test
    void nodeThatLeadsLeastIsRestartedFirstWithItsPermit() {
      Step.Restart restart = (Step.Restart) well(3).next(OperatorSimulation.desired(3, 4, "b"));
      assertEquals(2, restart.ordinal());
      assertEquals(Optional.of("n2"), restart.permitOf());
    }

    @Test
    void nextNodeWaitsForThePermitToEnd() {
      PlannerFixture plannerFixture = well(3);
      plannerFixture.pods.put(2, pod("b", "n2"));
      plannerFixture.permit = Optional.of("n2");
      Step.Wait wait = (Step.Wait) plannerFixture.next(OperatorSimulation.desired(3, 4, "b"));
      assertEquals(Reason.PERMIT_OUT, wait.reason());
      assertEquals("kv-2 has the permit to stop until it is back and caught up", wait.because());
      plannerFixture.permit = Optional.empty();
      assertEquals(
          1, ((Step.Restart) plannerFixture.next(OperatorSimulation.desired(3, 4, "b"))).ordinal());
    }

    @Test
    void nextNodeWaitsForCatchUpAndNotOnlyForReady() {
      PlannerFixture plannerFixture = well(3);
      plannerFixture.pods.put(2, pod("b", "n2"));
      plannerFixture.member(2, each -> new Member(each.id(), 2, false, false, true, 4, 0, true));
      assertEquals(
          Reason.CATCHING_UP, waits(plannerFixture.next(OperatorSimulation.desired(3, 4, "b"))));
    }

    @Test
    void nodeWhosePermitWasGivenBeforeTheOperatorDiedIsRestarted() {
      PlannerFixture plannerFixture = well(3);
      plannerFixture.permit = Optional.of("n2");
      assertEquals(
          2, ((Step.Restart) plannerFixture.next(OperatorSimulation.desired(3, 4, "b"))).ordinal());
    }

    @Test
    void badImageStopsTheRollAtOneNode() {
      PlannerFixture plannerFixture = well(3);
      plannerFixture.pods.put(2, down("b", "ImagePullBackOff"));
      Step.Wait wait = (Step.Wait) plannerFixture.next(OperatorSimulation.desired(3, 4, "b"));
      assertTrue(wait.because().contains("kv-2 does not run: ImagePullBackOff"));
    }

    @Test
    void badImageIsTakenBackAlthoughANodeIsDown() {
      PlannerFixture plannerFixture = well(3);
      plannerFixture.pods.put(2, down("b", "ImagePullBackOff"));
      assertEquals(
          2, ((Step.Replace) plannerFixture.next(OperatorSimulation.desired(3, 4, "a"))).ordinal());
    }

    @Test
    void podsOfAClusterThatNeverCouldStartAreMadeAnewForAnotherSpec() {
      PlannerFixture plannerFixture = PlannerFixture.empty(3);
      plannerFixture.pods.replaceAll(
          (_, _) -> down("a", "CrashLoopBackOff: kv serve: /data is not mine"));
      assertEquals(Reason.STARTING, waits(plannerFixture.next(desired(3))));
      assertEquals(
          0, ((Step.Replace) plannerFixture.next(OperatorSimulation.desired(3, 4, "b"))).ordinal());
    }

    @Test
    void aRestartWithThreeCopiesNeedsAPermitEvenIfInterruptionIsAllowed() {
      PlannerFixture plannerFixture = well(3);
      DesiredState asks =
          new DesiredState("kv", 3, 4, 3, "rocksdb", 1L << 40, false, false, false, true, "b");
      assertEquals(Optional.of("n2"), ((Step.Restart) plannerFixture.next(asks)).permitOf());
    }

    @Test
    void podOfALostKubernetesNodeIsReleased() {
      PlannerFixture plannerFixture = well(3);
      plannerFixture.pods.put(
          1,
          new ObservedState.Pod("a", false, false, true, true, Optional.empty(), Optional.empty()));
      assertEquals(1, ((Step.Release) plannerFixture.next(desired(3))).ordinal());
    }

    @Test
    void nothingIsDoneByAnOldPicture() {
      PlannerFixture plannerFixture = well(5);
      plannerFixture.coordinatorHeard = false;
      assertEquals(
          Reason.NO_COORDINATOR, waits(plannerFixture.next(OperatorSimulation.desired(3, 8, "b"))));
    }

    @Test
    void engineOfAnotherSpecIsRefusedWithTheWayOut() {
      PlannerFixture plannerFixture = well(3);
      plannerFixture.engine = "lmdb";
      Step step = plannerFixture.next(desired(3));
      assertEquals(Reason.SPEC_DIFFERS, refuses(step));
      assertTrue(
          step.because()
              .endsWith(
                  "kubectl delete kv kv, which leaves the volumes, then apply it with engine: lmdb"),
          step.because());
    }
  }

  /** Four nodes, of which the fourth can't be scheduled. */
  @Nested
  class Spares {

    private final PlannerFixture plannerFixture = well(4).spare(3, down("a", "Unschedulable"));

    @Test
    void areMissedByNobodyAndStillNamed() {
      Step.Wait wait = (Step.Wait) plannerFixture.next(desired(4));
      assertEquals(Reason.NODE_DOWN, wait.reason());
      assertEquals("kv-3 does not run: Unschedulable", wait.because());
      assertInstanceOf(
          Step.Reshard.class, plannerFixture.next(OperatorSimulation.desired(4, 8, "a")));
    }

    @Test
    void areMissedWhileAShardLacksACopy() {
      plannerFixture.whole = false;
      assertEquals(
          Reason.NODE_DOWN, waits(plannerFixture.next(OperatorSimulation.desired(4, 8, "a"))));
    }

    @Test
    void areOfADeadNodeToo() {
      PlannerFixture lost = well(5);
      lost.pods.put(1, down("a", "Unschedulable"));
      lost.member(1, each -> new Member(each.id(), 1, false, true, false, 0, 0, false));
      assertInstanceOf(Step.Reshard.class, lost.next(OperatorSimulation.desired(5, 8, "a")));
      assertEquals(4, ((Step.Drain) lost.next(desired(4))).ordinal());
      lost.member(1, each -> new Member(each.id(), 1, false, true, false, 1, 0, false));
      assertEquals(Reason.NODE_DOWN, waits(lost.next(OperatorSimulation.desired(5, 8, "a"))));
    }

    @Test
    void areMadeAnewWhenTheOthersRunByTheNewSpec() {
      assertEquals(
          2, ((Step.Restart) plannerFixture.next(OperatorSimulation.desired(4, 4, "b"))).ordinal());
      plannerFixture.pods.replaceAll(
          (ordinal, pod) -> ordinal == 3 ? pod : pod("b", "n" + ordinal));
      assertEquals(
          3, ((Step.Replace) plannerFixture.next(OperatorSimulation.desired(4, 4, "b"))).ordinal());
    }

    /** Otherwise the rolling update would wait for a drain that needs room on the spare node. */
    @Test
    void areMadeAnewBeforeTheOthersWhileADrainLacksRoom() {
      PlannerFixture shrinks = well(5).noted(5, 4).spare(3, down("a", "Unschedulable"));
      shrinks.members.replaceAll(
          member -> member.ordinal() == 4 ? PlannerFixture.draining(member, 2) : member);
      assertEquals(Reason.DRAINING, waits(shrinks.next(OperatorSimulation.desired(4, 4, "b"))));
      shrinks.waiting = List.of("too few nodes");
      assertEquals(
          3, ((Step.Replace) shrinks.next(OperatorSimulation.desired(4, 4, "b"))).ordinal());
    }

    @Test
    void endARollIfTheyWereMadeForIt() {
      plannerFixture.pods.put(3, down("b", "ImagePullBackOff"));
      Step.Wait wait = (Step.Wait) plannerFixture.next(OperatorSimulation.desired(4, 4, "b"));
      assertTrue(
          wait.because().endsWith("no other node is restarted for that spec"), wait.because());
      plannerFixture.pods.remove(3); // couldn't be created again
      plannerFixture.members.add(new Member("n3", 3, false, true, false, 0, 0, false));
      assertEquals(
          Reason.NODE_DOWN, waits(plannerFixture.next(OperatorSimulation.desired(4, 4, "b"))));
    }

    /** Like a full quota with a new spec that requests less. */
    @Test
    void leaveARollAloneIfTheyNeverCouldBeMade() {
      plannerFixture.pods.remove(3);
      assertEquals(
          2, ((Step.Restart) plannerFixture.next(OperatorSimulation.desired(4, 4, "b"))).ordinal());
    }
  }
}
