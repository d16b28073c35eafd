package dev.kvorum.operator.plan;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kvorum.operator.plan.ObservedState.Claim;
import dev.kvorum.operator.plan.ObservedState.Cluster;
import dev.kvorum.operator.plan.ObservedState.Floor;
import dev.kvorum.operator.plan.ObservedState.Journal;
import dev.kvorum.operator.plan.ObservedState.Member;
import dev.kvorum.operator.plan.ObservedState.NodeStatus;
import dev.kvorum.operator.plan.ObservedState.Pod;
import dev.kvorum.operator.plan.ObservedState.Volume;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** An observed state for tests: a healthy cluster at first, of which a test changes some parts. */
final class PlannerFixture {

  static final long SIZE = 1000;

  Optional<Journal> journal = Optional.empty();
  OptionalInt set = OptionalInt.empty();
  final SortedMap<Integer, Volume> volumes = new TreeMap<>();
  final SortedMap<Integer, Pod> pods = new TreeMap<>();
  final SortedMap<Integer, String> unmade = new TreeMap<>();
  final List<Member> members = new ArrayList<>();
  int shards = 4;
  int replicationFactor = 3;
  boolean isDefaultRetired;
  int replicationPending;
  boolean coordinatorHeard = true;
  boolean whole = true;
  boolean resharding;
  Floor floor = Floor.REACHED;
  String engine = "rocksdb";
  Optional<String> permit = Optional.empty();
  List<String> running = List.of();
  List<String> waiting = List.of();

  /** A healthy cluster with this many nodes of template "a", which lead 2, 1, 0, 0, … shards. */
  static PlannerFixture well(int nodes) {
    PlannerFixture plannerFixture = new PlannerFixture();
    plannerFixture.journal =
        Optional.of(new Journal(nodes, OptionalInt.empty(), Set.of("n0", "n1", "n2")));
    plannerFixture.set = OptionalInt.of(nodes);
    for (int ordinal = 0; ordinal < nodes; ordinal++) {
      plannerFixture.volumes.put(ordinal, new Volume(1L << 40, Claim.BOUND, Optional.empty()));
      plannerFixture.pods.put(ordinal, pod("a", "n" + ordinal));
      plannerFixture.members.add(
          new Member(
              "n" + ordinal, ordinal, false, false, true, 4, Math.max(0, 2 - ordinal), false));
    }
    return plannerFixture;
  }

  /** The bootstrap record and the volumes of a cluster whose resource was deleted. */
  static PlannerFixture left(int nodes) {
    PlannerFixture plannerFixture = well(nodes);
    plannerFixture.set = OptionalInt.empty();
    plannerFixture.pods.clear();
    plannerFixture.members.clear();
    return plannerFixture;
  }

  /** Nodes with empty disks that wait to join. */
  static PlannerFixture empty(int nodes) {
    PlannerFixture plannerFixture = well(nodes);
    plannerFixture.journal = Optional.empty();
    plannerFixture.members.clear();
    plannerFixture.pods.replaceAll((ordinal, _) -> waiting("a", "n" + ordinal));
    return plannerFixture;
  }

  static Pod pod(String template, String node) {
    return new Pod(
        template,
        true,
        true,
        false,
        false,
        Optional.empty(),
        Optional.of(new NodeStatus(node, false, Optional.of("c"), OptionalInt.empty(), "")));
  }

  static Pod waiting(String template, String node) {
    return new Pod(
        template,
        true,
        false,
        false,
        false,
        Optional.empty(),
        Optional.of(new NodeStatus(node, true, Optional.empty(), OptionalInt.empty(), "")));
  }

  static Pod down(String template, String trouble) {
    return new Pod(template, false, false, false, false, Optional.of(trouble), Optional.empty());
  }

  static Volume volume(Claim claim) {
    return new Volume(SIZE, claim, Optional.empty());
  }

  static DesiredState desired(int nodes) {
    return OperatorSimulation.desired(nodes, 4, "a");
  }

  static DesiredState change(
      DesiredState desiredState,
      String template,
      boolean pause,
      boolean hibernate,
      boolean interrupt) {
    return new DesiredState(
        desiredState.name(),
        desiredState.nodes(),
        desiredState.shards(),
        desiredState.replicationFactor(),
        desiredState.engine(),
        desiredState.volumeBytes(),
        desiredState.deletesVolumes(),
        pause,
        hibernate,
        interrupt,
        template);
  }

  static DesiredState withFactor(DesiredState desiredState, int replicationFactor) {
    return new DesiredState(
        desiredState.name(),
        Math.max(desiredState.nodes(), replicationFactor),
        desiredState.shards(),
        replicationFactor,
        desiredState.engine(),
        desiredState.volumeBytes(),
        desiredState.deletesVolumes(),
        desiredState.pause(),
        desiredState.hibernate(),
        desiredState.mayInterrupt(),
        desiredState.template());
  }

  static Reason waits(Step step) {
    return assertInstanceOf(Step.Wait.class, step).reason();
  }

  static Reason refuses(Step step) {
    return assertInstanceOf(Step.Refuse.class, step).reason();
  }

  PlannerFixture member(int index, UnaryOperator<Member> change) {
    members.set(index, change.apply(members.get(index)));
    return this;
  }

  /** Adds a pod that doesn't run, and whose node isn't a member. */
  PlannerFixture spare(int ordinal, Pod down) {
    pods.put(ordinal, down);
    members.removeIf(member -> member.ordinal() == ordinal);
    return this;
  }

  static Member draining(Member member, int replicas) {
    return new Member(
        member.id(), member.ordinal(), true, false, member.reachable(), replicas, 0, false);
  }

  PlannerFixture noted(int nodes, int draining) {
    journal = Optional.of(new Journal(nodes, OptionalInt.of(draining), journal.get().founders()));
    return this;
  }

  Step next(DesiredState desiredState) {
    return Planner.next(desiredState, observed());
  }

  ObservedState observed() {
    Optional<Cluster> cluster =
        members.isEmpty()
            ? Optional.empty()
            : Optional.of(
                new Cluster(
                    members,
                    shards,
                    replicationFactor,
                    replicationPending,
                    engine,
                    coordinatorHeard,
                    whole,
                    permit,
                    running,
                    resharding,
                    waiting,
                    isDefaultRetired));
    return new ObservedState(journal, set, volumes, pods, unmade, cluster, floor);
  }
}
