package dev.kvorum.operator.plan;

import dev.kvorum.operator.plan.ObservedState.Claim;
import dev.kvorum.operator.plan.ObservedState.Cluster;
import dev.kvorum.operator.plan.ObservedState.Journal;
import dev.kvorum.operator.plan.ObservedState.Member;
import dev.kvorum.operator.plan.ObservedState.NodeStatus;
import dev.kvorum.operator.plan.ObservedState.Pod;
import dev.kvorum.operator.plan.ObservedState.Shortfall;
import dev.kvorum.operator.plan.ObservedState.Volume;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * A simulated Kubernetes with a simulated cluster: pods start after some ticks, nodes join and
 * catch up, and replicas move. Each step is checked for violations when it is executed.
 */
final class OperatorSimulation {

  /** The largest possible volume: requests for more are never fulfilled. */
  static final long STORAGE_LIMIT = 1L << 40;

  /** After this time a permit ends. */
  private static final int PERMIT_TICKS = 20;

  static final class SimPod {
    String template;
    int startsIn;
    boolean terminating;
    boolean stranded;
    int endsIn;
  }

  /** A disk with its node's id, and whether that node has joined a cluster. */
  static final class Disk {
    String node;
    boolean member;

    /** The size that its claim requests. */
    long bytes;

    Volume volume() {
      long has = Math.min(bytes, STORAGE_LIMIT);
      return new Volume(
          bytes,
          Claim.BOUND,
          Optional.empty(),
          has < bytes
              ? Optional.of(new Shortfall(has, has + " bytes", Optional.empty()))
              : Optional.empty());
    }
  }

  static final class SimMember {
    int ordinal;
    boolean draining;
    boolean dead;
    int silentFor;
    int replicas;
    int behindFor;
  }

  final SplittableRandom random;
  DesiredState desiredState;
  OptionalInt set = OptionalInt.empty();
  Optional<Journal> journal = Optional.empty();
  final SortedMap<Integer, SimPod> pods = new TreeMap<>();
  final SortedMap<Integer, Disk> disks = new TreeMap<>();
  final SortedMap<String, SimMember> members = new TreeMap<>();
  Optional<String> permit = Optional.empty();
  private int permitEndsIn;
  int shards;
  int shardsWanted;
  int replicationFactor;
  int replicationPending;
  int bootstraps;
  boolean coordinatorHeard = true;
  private int nextId = 1;
  final List<String> story = new ArrayList<>();

  OperatorSimulation(long seed, DesiredState desiredState) {
    this.random = new SplittableRandom(seed);
    this.desiredState = desiredState;
  }

  // --- observed state

  ObservedState observe() {
    SortedMap<Integer, Volume> volumes = new TreeMap<>();
    disks.forEach((ordinal, disk) -> volumes.put(ordinal, disk.volume()));
    SortedMap<Integer, Pod> seen = new TreeMap<>();
    pods.forEach((ordinal, pod) -> seen.put(ordinal, pod(ordinal, pod)));
    return new ObservedState(journal, set, volumes, seen, cluster());
  }

  private Pod pod(int ordinal, SimPod pod) {
    boolean runs = runs(pod);
    Disk disk = disks.get(ordinal);
    boolean ready = runs && disk.member && members.containsKey(disk.node);
    Optional<NodeStatus> told =
        runs
            ? Optional.of(
                new NodeStatus(
                    disk.node,
                    !disk.member,
                    disk.member ? Optional.of("c") : Optional.empty(),
                    OptionalInt.empty(),
                    ""))
            : Optional.empty();
    return new Pod(
        pod.template, runs, ready, pod.terminating, pod.stranded, Optional.empty(), told);
  }

  private Optional<Cluster> cluster() {
    if (members.isEmpty() || 2L * serving().size() <= quorumBase()) {
      return Optional.empty();
    }
    List<Member> seen = new ArrayList<>();
    members.forEach(
        (id, member) ->
            seen.add(
                new Member(
                    id,
                    member.ordinal,
                    member.draining,
                    member.dead,
                    serves(id),
                    member.replicas,
                    0,
                    member.behindFor > 0)));
    List<String> running = new ArrayList<>();
    if (shards != shardsWanted) {
      running.add("reshard");
    }
    return Optional.of(
        new Cluster(
            seen,
            shardsWanted,
            replicationFactor,
            replicationPending,
            desiredState.engine(),
            coordinatorHeard,
            members.keySet().stream()
                .allMatch(id -> holdsNothing(id) || serves(id) && caughtUp(id)),
            permit,
            running,
            shards != shardsWanted,
            draining() > 0 && !isRoomElsewhere() ? List.of("too few nodes") : List.of(),
            false));
  }

  private long quorumBase() {
    return members.values().stream().filter(member -> !member.dead && member.replicas > 0).count();
  }

  boolean serves(String id) {
    SimMember member = members.get(id);
    SimPod pod = pods.get(member.ordinal);
    Disk disk = disks.get(member.ordinal);
    return pod != null && runs(pod) && disk != null && disk.node.equals(id);
  }

  private Set<String> serving() {
    Set<String> ids = new HashSet<>();
    members.keySet().stream().filter(this::serves).forEach(ids::add);
    return ids;
  }

  private static boolean runs(SimPod pod) {
    return pod.startsIn == 0 && !pod.terminating && !pod.template.equals("broken");
  }

  // --- changes without the operator

  void tick() {
    int wanted = set.orElse(0);
    for (int ordinal = 0; ordinal < wanted; ordinal++) {
      if (!pods.containsKey(ordinal)) {
        start(ordinal);
      }
    }
    for (var each : List.copyOf(pods.entrySet())) {
      SimPod pod = each.getValue();
      if (each.getKey() >= wanted && !pod.terminating) {
        stop(each.getKey());
      }
      if (pod.terminating && !pod.stranded && --pod.endsIn <= 0) {
        pods.remove(each.getKey());
      } else if (pod.startsIn > 0) {
        pod.startsIn--;
      }
    }
    pods.forEach(this::nodeLives);
    members.forEach(this::memberLives);
    members.values().removeIf(member -> member.dead && member.replicas == 0 && replaced(member));
    if (shards != shardsWanted && !members.isEmpty() && random.nextInt(3) == 0) {
      shards += Integer.signum(shardsWanted - shards);
    }
    if (replicationPending > 0 && isRoomElsewhere() && random.nextInt(3) == 0) {
      replicationPending--;
    }
    permitEndsIn--;
    if (permit
        .filter(id -> permitEndsIn <= 0 || !members.containsKey(id) || serves(id) && caughtUp(id))
        .isPresent()) {
      permit = Optional.empty();
    }
  }

  private void start(int ordinal) {
    SimPod pod = new SimPod();
    pod.template = desiredState.template();
    pod.startsIn = 1 + random.nextInt(4);
    pods.put(ordinal, pod);
    disks.computeIfAbsent(ordinal, _ -> emptyDisk());
  }

  private Disk emptyDisk() {
    Disk disk = new Disk();
    disk.node = "n" + nextId++;
    disk.bytes = Math.min(desiredState.volumeBytes(), STORAGE_LIMIT);
    return disk;
  }

  private void nodeLives(int ordinal, SimPod pod) {
    Disk disk = disks.get(ordinal);
    if (!runs(pod) || journal.isEmpty() || disk == null) {
      return;
    }
    if (disk.member && !members.containsKey(disk.node)) {
      disk.node = "n" + nextId++;
      disk.member = false;
    }
    boolean founder = journal.get().founders().contains(disk.node) && bootstraps == 1;
    if (!disk.member
        && (founder && members.size() < journal.get().founders().size() || canJoin())) {
      disk.member = true;
      SimMember member = new SimMember();
      member.ordinal = ordinal;
      member.behindFor = founder ? 0 : 1 + random.nextInt(3);
      member.replicas = founder ? 2 : 1;
      members.put(disk.node, member);
    }
  }

  private boolean canJoin() {
    return !serving().isEmpty() && 2L * serving().size() > quorumBase();
  }

  private void memberLives(String id, SimMember member) {
    member.silentFor = serves(id) ? 0 : member.silentFor + 1;
    if (serves(id)) {
      member.dead = false;
      member.behindFor = Math.max(0, member.behindFor - 1);
    } else if (member.silentFor > 6) {
      member.dead = true;
    }
    if ((member.draining || member.dead) && member.replicas > 0 && isRoomElsewhere()) {
      if (random.nextInt(2) == 0) {
        member.replicas--;
      }
    } else if (!member.draining && member.replicas < 2 && serves(id) && random.nextInt(3) == 0) {
      member.replicas++;
    }
  }

  private boolean isRoomElsewhere() {
    return members.values().stream().filter(each -> !each.draining && !each.dead).count()
        >= replicationFactor;
  }

  private boolean replaced(SimMember member) {
    return members.values().stream()
        .anyMatch(other -> other != member && other.ordinal == member.ordinal && !other.dead);
  }

  private boolean holdsNothing(String id) {
    return members.get(id).replicas == 0;
  }

  /** Whether the node with this ordinal has no replicas. */
  private boolean isEmpty(int ordinal) {
    return members.values().stream()
        .allMatch(member -> member.ordinal != ordinal || member.replicas == 0);
  }

  private boolean caughtUp(String id) {
    return members.get(id).behindFor == 0;
  }

  private void stop(int ordinal) {
    SimPod pod = pods.get(ordinal);
    pod.terminating = true;
    pod.endsIn = 1 + random.nextInt(2);
  }

  // --- steps of the operator, complete or interrupted

  /**
   * @param half whether the operator is killed after the first write of a step
   */
  void carryOut(Step step, boolean half) {
    story.add(step + (half ? " (killed half way)" : ""));
    switch (step) {
      case Step.ScaleUnchanged scale -> throw new AssertionError("no cluster is held: " + scale);
      case Step.Idle _, Step.Wait _, Step.Refuse _ -> {}
      case Step.Scale scale -> scale(scale.nodes(), half);
      case Step.Bootstrap bootstrap -> bootstrap(bootstrap);
      case Step.Grow grow ->
          grow.ordinals().forEach(ordinal -> disks.get(ordinal).bytes = grow.bytes());
      case Step.CancelGrowth cancel -> cancel.bytes().forEach(this::cancel);
      case Step.Release release -> pods.remove(release.ordinal());
      case Step.Replace replace -> {
        check(!runs(pods.get(replace.ordinal())), "replaced a pod that runs");
        check(
            journal.isEmpty()
                || pods.entrySet().stream()
                    .filter(each -> !isEmpty(each.getKey()) && !each.getValue().terminating)
                    .filter(each -> each.getValue().template.equals(desiredState.template()))
                    .allMatch(each -> runs(each.getValue())),
            "replaced a pod for a spec by which another doesn't run");
        stop(replace.ordinal());
      }
      case Step.Restart restart -> restart(restart, half);
      case Step.Reshard reshard -> {
        check(
            shards != shardsWanted || permit.isEmpty() && draining() == 0,
            "reshard beside another disturbance");
        shardsWanted = reshard.shards();
      }
      case Step.Replicate replicate -> {
        check(
            replicate.replicationFactor() < replicationFactor
                || serving().size() >= replicate.replicationFactor(),
            "more replicas than nodes");
        check(permit.isEmpty(), "another factor beside a restart");
        replicationFactor = replicate.replicationFactor();
        replicationPending = 2;
      }
      case Step.Drain drain -> {
        check(
            !pods.containsKey(drain.ordinal())
                || replicationFactor <= desiredState.replicationFactor() && replicationPending == 0,
            "drain before the factor is lowered");
        // A member without a pod doesn't serve, so its drain is no disturbance.
        check(
            !pods.containsKey(drain.ordinal()) || permit.isEmpty() && shards == shardsWanted,
            "drain beside another disturbance");
        check(drain.ordinal() >= desiredState.nodes(), "drained a node that is wanted");
        note(journal.orElseThrow().nodes(), OptionalInt.of(drain.ordinal()));
        if (!half) {
          members.get(drain.node()).draining = true;
          check(draining() <= 1, "two nodes are drained at once");
        }
      }
      case Step.Undrain undrain -> {
        undrain.nodes().forEach(id -> members.get(id).draining = false);
        if (!half) {
          note(journal.orElseThrow().nodes(), OptionalInt.empty());
        }
      }
      case Step.Remove remove -> {
        SimMember member = members.get(remove.node());
        check(member.replicas == 0, "removed a node with replicas");
        check(
            (member.draining || member.dead) && !pods.containsKey(remove.ordinal()),
            "removed a node that runs");
        members.remove(remove.node());
      }
      case Step.Discard discard -> {
        check(discard.ordinal() >= desiredState.nodes(), "deleted a volume that is wanted");
        check(
            members.values().stream().noneMatch(each -> each.ordinal == discard.ordinal()),
            "deleted a member's volume");
        disks.remove(discard.ordinal());
      }
    }
  }

  /** Checks the request like the API server. */
  private void cancel(int ordinal, long bytes) {
    Disk disk = disks.get(ordinal);
    check(bytes < disk.bytes, "asked for no less");
    check(bytes > Math.min(disk.bytes, STORAGE_LIMIT), "asked for no more than the volume has");
    disk.bytes = bytes;
  }

  private void scale(int nodes, boolean half) {
    int before = set.orElse(0);
    if (nodes > 0 && journal.isPresent()) {
      check(
          nodes >= before - 1 || members.values().stream().allMatch(each -> each.ordinal < nodes),
          "shrank by more than one");
      members.forEach(
          (_, member) ->
              check(
                  member.ordinal < nodes
                      || member.ordinal >= before
                      || member.replicas == 0 && member.draining,
                  "shrank below a node with data"));
      note(nodes, journal.get().draining());
      if (half) {
        return;
      }
    }
    set = OptionalInt.of(nodes);
  }

  private void bootstrap(Step.Bootstrap step) {
    check(journal.isEmpty() && members.isEmpty(), "formed a cluster twice");
    check(disks.values().stream().noneMatch(disk -> disk.member), "formed beside old data");
    journal =
        Optional.of(
            new Journal(
                step.nodes().size(), OptionalInt.empty(), Set.copyOf(step.nodes().values())));
    bootstraps++;
    shards = desiredState.shards();
    shardsWanted = shards;
    replicationFactor = desiredState.replicationFactor();
  }

  private void restart(Step.Restart restart, boolean half) {
    if (restart.permitOf().isPresent()) {
      String id = restart.permitOf().get();
      boolean others =
          members.entrySet().stream()
              .filter(each -> !each.getKey().equals(id) && each.getValue().replicas > 0)
              .allMatch(each -> serves(each.getKey()) && each.getValue().behindFor == 0);
      if (!others || permit.filter(other -> !other.equals(id)).isPresent()) {
        story.add("  no permit");
        return;
      }
      permit = Optional.of(id);
      permitEndsIn = PERMIT_TICKS;
    }
    if (half) {
      return;
    }
    check(draining() == 0, "restart beside a drain");
    check(shards == shardsWanted, "restart beside a reshard");
    check(
        pods.entrySet().stream()
            .allMatch(
                each ->
                    each.getKey() == restart.ordinal()
                        || each.getKey() >= set.orElseThrow()
                        || isEmpty(each.getKey())
                        || runs(each.getValue())),
        "restart while another node is down");
    if (pods.containsKey(restart.ordinal())) {
      stop(restart.ordinal());
    }
  }

  private void note(int nodes, OptionalInt draining) {
    journal = Optional.of(new Journal(nodes, draining, journal.orElseThrow().founders()));
  }

  private long draining() {
    return members.values().stream()
        .filter(member -> member.draining && member.replicas > 0 && !member.dead)
        .map(member -> member.ordinal)
        .distinct()
        .count();
  }

  private void check(boolean holds, String claim) {
    if (!holds) {
      throw new AssertionError(claim + "\n" + String.join("\n", story));
    }
  }

  Map<Integer, String> templates() {
    Map<Integer, String> templates = new TreeMap<>();
    pods.forEach((ordinal, pod) -> templates.put(ordinal, pod.template));
    return templates;
  }

  static DesiredState desired(int nodes, int shards, String template) {
    return new DesiredState(
        "kv", nodes, shards, 3, "rocksdb", STORAGE_LIMIT, false, false, false, false, template);
  }
}
