package dev.kvorum.operator.plan;

import static dev.kvorum.operator.plan.PlannerFixture.change;
import static dev.kvorum.operator.plan.PlannerFixture.desired;
import static dev.kvorum.operator.plan.PlannerFixture.down;
import static dev.kvorum.operator.plan.PlannerFixture.empty;
import static dev.kvorum.operator.plan.PlannerFixture.left;
import static dev.kvorum.operator.plan.PlannerFixture.pod;
import static dev.kvorum.operator.plan.PlannerFixture.refuses;
import static dev.kvorum.operator.plan.PlannerFixture.volume;
import static dev.kvorum.operator.plan.PlannerFixture.waiting;
import static dev.kvorum.operator.plan.PlannerFixture.waits;
import static dev.kvorum.operator.plan.PlannerFixture.well;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.plan.ObservedState.Claim;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The start of a cluster with and without existing volumes and bootstrap record. */
class InitialStartTest {

  @Test
  void newClusterStartsAllItsNodes() {
    assertEquals(3, ((Step.Scale) new PlannerFixture().next(desired(3))).nodes());
  }

  @Test
  void clusterIsFormedWhenAllNodesWaitWithEmptyDisks() {
    assertEquals(
        List.of("n0", "n1", "n2"),
        List.copyOf(((Step.Bootstrap) empty(3).next(desired(3))).nodes().values()));
  }

  @Test
  void clusterIsNotFormedWithMoreShardsThanAHeapHolds() {
    PlannerFixture cluster = empty(3);
    var status = new ObservedState.NodeStatus("n1", true, Optional.empty(), OptionalInt.of(64), "");
    cluster.pods.put(
        1,
        new ObservedState.Pod(
            "a", true, false, false, false, Optional.empty(), Optional.of(status)));
    Step step = cluster.next(OperatorSimulation.desired(3, 65, "a"));
    assertEquals(Reason.SHARDS_REFUSED, refuses(step));
    assertTrue(step.because().contains("65 replicas on each node, and the heap of kv-1 holds 64"));
    assertInstanceOf(Step.Bootstrap.class, cluster.next(OperatorSimulation.desired(3, 64, "a")));
    assertInstanceOf(Step.Replace.class, cluster.next(OperatorSimulation.desired(3, 65, "b")));
  }

  @Test
  void clusterIsNotFormedBeforeTheLastNodeSaysThatItIsEmpty() {
    PlannerFixture plannerFixture = empty(3);
    plannerFixture.pods.put(2, down("a", "Unschedulable: no node has room"));
    Step.Wait wait = (Step.Wait) plannerFixture.next(desired(3));
    assertEquals(Reason.STARTING, wait.reason());
    assertTrue(wait.because().contains("no node has room"));
  }

  @Test
  void podThatCanNotBeMadeIsWaitedForWithItsReason() {
    PlannerFixture plannerFixture = empty(3);
    plannerFixture.pods.remove(2);
    plannerFixture.unmade.put(2, "exceeded quota: team");
    assertEquals(
        "kv-2 is not there yet: exceeded quota: team", plannerFixture.next(desired(3)).because());
  }

  @Test
  void clusterIsNeverFormedBesideANodeThatBelongsToOne() {
    PlannerFixture plannerFixture = empty(3);
    plannerFixture.pods.put(1, pod("a", "n1"));
    assertEquals(Reason.RECORD_LOST, refuses(plannerFixture.next(desired(3))));
  }

  /** The claims of a salvage's new cluster may have got the folders of the retained volumes. */
  @Test
  void dataWithoutARecordGetsNoCommandThatDeletesIt() {
    PlannerFixture plannerFixture = empty(3);
    plannerFixture.pods.put(1, pod("a", "n1"));
    String advice = plannerFixture.next(desired(3)).because();
    assertTrue(advice.contains("Keep the claims") && !advice.contains("kubectl delete"), advice);
  }

  @Test
  void eachVolumeWithoutARecordGetsANodeThatLooksAtIt() {
    PlannerFixture plannerFixture = new PlannerFixture();
    plannerFixture.volumes.put(4, volume(Claim.BOUND));
    assertEquals(5, ((Step.Scale) plannerFixture.next(desired(3))).nodes());
    plannerFixture.set = OptionalInt.of(3);
    assertEquals(5, ((Step.Scale) plannerFixture.next(desired(3))).nodes());
  }

  @Test
  void clusterIsFormedOverFormerVolumesThatAreAllEmpty() {
    Step.Bootstrap bootstrap = (Step.Bootstrap) empty(5).next(desired(3));
    assertEquals(Set.of(0, 1, 2), bootstrap.nodes().keySet());
  }

  @Test
  void clusterIsNotFormedBeforeTheLastVolumeWasSeenAlsoIfFewerNodesAreWanted() {
    for (Claim claim : List.of(Claim.BOUND, Claim.PENDING_WITH_DATA)) {
      PlannerFixture plannerFixture = empty(5);
      plannerFixture.volumes.put(4, volume(claim));
      plannerFixture.pods.remove(4);
      Step.Wait wait = (Step.Wait) plannerFixture.next(desired(3));
      assertEquals(Reason.STARTING, wait.reason());
      assertTrue(wait.because().endsWith("kubectl delete pvc data-kv-3 data-kv-4"), wait.because());
      plannerFixture.pods.put(4, pod("a", "n4"));
      assertEquals(Reason.RECORD_LOST, refuses(plannerFixture.next(desired(3))));
    }
  }

  @Test
  void diskThatIsNotEmptyAndOfNoClusterIsNotFormedOver() {
    PlannerFixture plannerFixture = empty(3);
    plannerFixture.pods.put(
        1,
        new ObservedState.Pod(
            "a",
            true,
            false,
            false,
            false,
            Optional.empty(),
            Optional.of(
                new ObservedState.NodeStatus(
                    "n1", false, Optional.empty(), OptionalInt.empty(), ""))));
    Step.Wait wait = (Step.Wait) plannerFixture.next(desired(3));
    assertTrue(wait.because().contains("kubectl exec kv-1 -- kv status"), wait.because());
  }

  @Test
  void clusterIsNotFormedOnVolumesThatAreBeingDeleted() {
    PlannerFixture plannerFixture = empty(3);
    plannerFixture.volumes.put(1, volume(Claim.TERMINATING));
    assertEquals(Reason.VOLUMES_TERMINATING, waits(plannerFixture.next(desired(3))));
  }

  @Test
  void volumesThatAreBeingDeletedAreWaitedForBeforeAnythingBegins() {
    PlannerFixture plannerFixture = new PlannerFixture();
    plannerFixture.volumes.put(0, volume(Claim.TERMINATING));
    assertEquals(Reason.VOLUMES_TERMINATING, waits(plannerFixture.next(desired(3))));
    plannerFixture.journal = well(3).journal;
    assertEquals(Reason.VOLUMES_TERMINATING, waits(plannerFixture.next(desired(3))));
  }

  @Test
  void clusterThatIsNotFormedSleepsAndWakesToo() {
    DesiredState sleeping = change(desired(3), "a", false, true, false);
    PlannerFixture plannerFixture = empty(3);
    assertEquals(0, ((Step.Scale) plannerFixture.next(sleeping)).nodes());
    plannerFixture.set = OptionalInt.of(0);
    plannerFixture.pods.clear();
    assertEquals(Reason.HIBERNATING, waits(plannerFixture.next(sleeping)));
    assertEquals(3, ((Step.Scale) plannerFixture.next(desired(3))).nodes());
  }

  @Test
  void imageThatCanNotRunIsReplacedBeforeTheClusterIsFormed() {
    PlannerFixture plannerFixture = empty(3);
    plannerFixture.pods.put(2, down("bad", "ErrImagePull"));
    assertEquals(2, ((Step.Replace) plannerFixture.next(desired(3))).ordinal());
  }

  @Test
  void tooManyNodesForTheMachinesCanBeTakenBackBeforeTheClusterIsFormed() {
    PlannerFixture plannerFixture = empty(5);
    plannerFixture.pods.put(4, down("a", "Unschedulable"));
    plannerFixture.volumes.put(4, volume(Claim.PENDING));
    assertEquals(4, ((Step.Scale) plannerFixture.next(desired(3))).nodes(), "kv-3 has a volume");
    plannerFixture.volumes.put(3, volume(Claim.TERMINATING));
    assertEquals(3, ((Step.Scale) plannerFixture.next(desired(3))).nodes());
  }

  @Test
  void adoptionStartsFromTheNotedNumberAndNotFromTheSpec() {
    PlannerFixture plannerFixture = left(5);
    assertEquals(5, ((Step.Scale) plannerFixture.next(desired(3))).nodes());
  }

  @Test
  void clusterWhoseVolumesAreAllGoneIsNotBegunAgain() {
    PlannerFixture plannerFixture = left(3);
    plannerFixture.volumes.clear();
    assertEquals(Reason.DATA_GONE, refuses(plannerFixture.next(desired(3))));
  }

  /** Otherwise the missing volumes would be created empty before they are restored. */
  @Test
  void volumesThatAreRestoredOneByOneAreWaitedFor() {
    PlannerFixture plannerFixture = left(3);
    plannerFixture.volumes.remove(1);
    plannerFixture.volumes.remove(2);
    assertEquals(Reason.DATA_GONE, refuses(plannerFixture.next(desired(3))));
    plannerFixture.volumes.put(1, volume(Claim.BOUND));
    assertEquals(3, ((Step.Scale) plannerFixture.next(desired(3))).nodes());
  }

  /** These nodes only checked volumes that an earlier cluster had left. */
  @Test
  void emptyNodesAboveTheNewClusterAreNotTakenForLostOnes() {
    PlannerFixture plannerFixture = well(3);
    plannerFixture.set = OptionalInt.of(5);
    plannerFixture.members.clear();
    plannerFixture.pods.replaceAll((ordinal, _) -> waiting("a", "n" + ordinal));
    plannerFixture.pods.put(3, waiting("a", "other3"));
    plannerFixture.pods.put(4, waiting("a", "other4"));
    assertEquals(Reason.UNREACHABLE, waits(plannerFixture.next(desired(3))));
  }

  @Test
  void twoEmptyDisksOfThreeAreNamedAndNotFormedAnew() {
    PlannerFixture plannerFixture = well(3);
    plannerFixture.members.clear();
    plannerFixture.pods.put(0, waiting("a", "new0"));
    plannerFixture.pods.put(1, waiting("a", "new1"));
    assertEquals(Reason.QUORUM_LOST, refuses(plannerFixture.next(desired(3))));
  }

  @Test
  void foundersThatHaveNotReadTheRecordYetAreWaitedFor() {
    PlannerFixture plannerFixture = well(3);
    plannerFixture.members.clear();
    plannerFixture.pods.replaceAll((ordinal, _) -> waiting("a", "n" + ordinal));
    assertEquals(Reason.UNREACHABLE, waits(plannerFixture.next(desired(3))));
  }
}
