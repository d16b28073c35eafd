package dev.kvorum.operator.plan;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The observed state of a cluster. Maps are by ordinal.
 *
 * @param journal the operator's notes at the bootstrap record; empty: there is no record
 * @param statefulSetReplicas the replicas of the StatefulSet; empty: there is no StatefulSet
 * @param creationFailures why missing pods couldn't be created
 * @param cluster the cluster as its nodes report it; empty: none of its nodes answered
 * @param floor whether the cluster is too old for this operator
 */
public record ObservedState(
    Optional<Journal> journal,
    OptionalInt statefulSetReplicas,
    SortedMap<Integer, Volume> volumes,
    SortedMap<Integer, Pod> pods,
    SortedMap<Integer, String> creationFailures,
    Optional<Cluster> cluster,
    Floor floor) {

  public ObservedState {
    volumes = Collections.unmodifiableSortedMap(new TreeMap<>(volumes));
    pods = Collections.unmodifiableSortedMap(new TreeMap<>(pods));
    creationFailures = Collections.unmodifiableSortedMap(new TreeMap<>(creationFailures));
  }

  /** Without pods that couldn't be created, and not below the floor. */
  public ObservedState(
      Optional<Journal> journal,
      OptionalInt statefulSetReplicas,
      SortedMap<Integer, Volume> volumes,
      SortedMap<Integer, Pod> pods,
      Optional<Cluster> cluster) {
    this(
        journal,
        statefulSetReplicas,
        volumes,
        pods,
        Collections.emptySortedMap(),
        cluster,
        Floor.REACHED);
  }

  /** The reason why a pod doesn't run or can't be created. */
  public Optional<String> trouble(int ordinal) {
    return pods.containsKey(ordinal)
        ? pods.get(ordinal).trouble()
        : Optional.ofNullable(creationFailures.get(ordinal));
  }

  /** Why a node doesn't serve: the trouble of its pod, or else what the node itself waits for. */
  public Optional<String> whyNotServing(int ordinal) {
    return trouble(ordinal)
        .or(
            () ->
                Optional.ofNullable(pods.get(ordinal))
                    .flatMap(Pod::nodeStatus)
                    .map(NodeStatus::detail)
                    .filter(detail -> !detail.isEmpty()));
  }

  /**
   * Whether it is unknown how many nodes serve: none has told that it hears the coordinator, and
   * one whose pod is ready hasn't answered.
   */
  public boolean isServingUnknown() {
    return cluster.filter(Cluster::coordinatorHeard).isEmpty()
        && pods.values().stream()
            .filter(Pod::serves)
            .anyMatch(
                pod -> pod.nodeStatus().isEmpty() || (pod.hasJoinedCluster() && cluster.isEmpty()));
  }

  /**
   * Whether a node doesn't serve and isn't needed: it has no replicas, and all shards are fully
   * replicated. Examples are a pod that can't be scheduled, and a node whose replicas were rebuilt
   * elsewhere.
   */
  boolean isSpare(int ordinal) {
    boolean whole =
        cluster.filter(seen -> seen.coordinatorHeard() && seen.fullyReplicated()).isPresent();
    return whole
        && Optional.ofNullable(pods.get(ordinal)).filter(Pod::serves).isEmpty()
        && cluster.get().membersAt(ordinal).stream().allMatch(member -> member.replicas() == 0);
  }

  /** Whether the node with this ordinal has replicas; true while the cluster is unknown. */
  boolean mayHoldReplicas(int ordinal) {
    return cluster.isEmpty()
        || cluster.get().membersAt(ordinal).stream().anyMatch(member -> member.replicas() > 0);
  }

  /**
   * The operator's own notes: annotations of the bootstrap record, which outlives the cluster's
   * resource.
   *
   * @param nodes the StatefulSet's replicas, by the last step that changed them
   * @param draining the ordinal that the operator itself drains; users may drain others
   * @param founders the node ids in the record
   */
  public record Journal(int nodes, OptionalInt draining, Set<String> founders) {

    public Journal {
      founders = Set.copyOf(founders);
    }
  }

  /**
   * @param request the release that the user asks to start after a stop of all pods
   * @param olderImage the release of {@code spec.image}, if it is known to be before the operator's
   */
  public record Floor(Standing standing, Optional<String> request, Optional<String> olderImage) {
    static final Floor REACHED = new Floor(Standing.REACHED, Optional.empty(), Optional.empty());
  }

  /** Where a cluster's feature level is, compared with the floor. */
  public enum Standing {
    /** At the floor or above, or the cluster isn't formed yet. */
    REACHED,
    /** A node reports a lower level now. */
    BELOW,
    /** No node reports the level now, and the last one that did has reported a lower level. */
    WAS_BELOW,
    /** No node has ever reported the level to this operator. */
    UNKNOWN
  }

  /**
   * @param requestedBytes the size that its claim requests
   * @param refusal why the API server recently refused the desired size for its claim
   * @param shortfall present if the volume is smaller than its claim requests
   */
  public record Volume(
      long requestedBytes, Claim claim, Optional<String> refusal, Optional<Shortfall> shortfall) {

    /** A volume that is as large as its claim requests. */
    public Volume(long requestedBytes, Claim claim, Optional<String> refusal) {
      this(requestedBytes, claim, refusal, Optional.empty());
    }

    boolean terminating() {
      return claim == Claim.TERMINATING;
    }

    boolean mayHoldData() {
      return claim == Claim.BOUND || claim == Claim.PENDING_WITH_DATA;
    }
  }

  /**
   * @param size the volume's actual size, as Kubernetes writes it
   * @param why the storage's reason for not having expanded it yet; some storage gives none, and
   *     some never expands it
   */
  public record Shortfall(long bytes, String size, Optional<String> why) {}

  /** The state of a volume's claim. Only a bound claim may request more. */
  public enum Claim {
    /** The claim waits for a new volume, which will be empty. */
    PENDING,
    /** The claim waits for a volume that may have data: a copy, or a volume that it names. */
    PENDING_WITH_DATA,
    BOUND,
    TERMINATING
  }

  /**
   * @param template the digest of the spec that the pod was created from
   * @param running whether the node's process runs
   * @param kubernetesNodeGone whether its Kubernetes node no longer exists, so that no kubelet will
   *     confirm its end
   * @param trouble what keeps it from running, in Kubernetes' words
   * @param nodeStatus the status that its node reported
   * @param awaitsRestart whether a user has asked for a rolling restart since it was created
   */
  public record Pod(
      String template,
      boolean running,
      boolean ready,
      boolean terminating,
      boolean kubernetesNodeGone,
      Optional<String> trouble,
      Optional<NodeStatus> nodeStatus,
      boolean awaitsRestart) {

    /** A pod whose restart nobody has asked for. */
    public Pod(
        String template,
        boolean running,
        boolean ready,
        boolean terminating,
        boolean kubernetesNodeGone,
        Optional<String> trouble,
        Optional<NodeStatus> nodeStatus) {
      this(template, running, ready, terminating, kubernetesNodeGone, trouble, nodeStatus, false);
    }

    public Pod awaitingRestart() {
      return new Pod(
          template, running, ready, terminating, kubernetesNodeGone, trouble, nodeStatus, true);
    }

    public Pod withTrouble(String why) {
      return new Pod(
          template,
          running,
          ready,
          terminating,
          kubernetesNodeGone,
          Optional.of(why),
          nodeStatus,
          awaitsRestart);
    }

    public Pod ending() {
      return new Pod(
          template, running, ready, true, kubernetesNodeGone, trouble, nodeStatus, awaitsRestart);
    }

    /** Whether it has to be replaced, for another spec or on request. */
    boolean isOutdated(DesiredState desiredState) {
      return awaitsRestart || !template.equals(desiredState.template());
    }

    public boolean serves() {
      return running && ready && !terminating;
    }

    boolean waitsWithEmptyDisk() {
      return nodeStatus.filter(said -> said.emptyDisk() && said.clusterId().isEmpty()).isPresent();
    }

    boolean hasJoinedCluster() {
      return nodeStatus.filter(said -> said.clusterId().isPresent()).isPresent();
    }
  }

  /**
   * The status that a node reports.
   *
   * @param emptyDisk whether it has never belonged to a cluster
   * @param replicasMax how many replicas its heap holds
   * @param detail what a node that isn't ready waits for
   */
  public record NodeStatus(
      String node,
      boolean emptyDisk,
      Optional<String> clusterId,
      OptionalInt replicasMax,
      String detail) {}

  /**
   * The cluster, as reported by a node that reaches the coordinator.
   *
   * @param replicationPending shards that have more or fewer replicas than the factor
   * @param coordinatorHeard whether that node hears the coordinator; otherwise the other fields may
   *     be stale
   * @param fullyReplicated whether each shard has all its replicas, and all are reachable and
   *     caught up
   * @param permit the node that may be stopped now
   * @param running descriptions of the operations that run
   * @param resharding whether one of them changes the number of shards
   * @param waiting the cluster's own reasons to wait
   * @param isDefaultRetired whether a standby is to serve in place of the keyspace {@code default}
   */
  public record Cluster(
      List<Member> members,
      int shardsWanted,
      int replicationFactor,
      int replicationPending,
      String engine,
      boolean coordinatorHeard,
      boolean fullyReplicated,
      Optional<String> permit,
      List<String> running,
      boolean resharding,
      List<String> waiting,
      boolean isDefaultRetired) {

    public Cluster {
      members = List.copyOf(members);
      running = List.copyOf(running);
      waiting = List.copyOf(waiting);
    }

    /** A draining member above this number of nodes that still has replicas. */
    Optional<Member> drainingMember(int nodes) {
      return members.stream()
          .filter(Member::draining)
          .filter(member -> member.ordinal() >= nodes && member.replicas() > 0)
          .findFirst();
    }

    List<Member> membersAt(int ordinal) {
      return members.stream().filter(member -> member.ordinal() == ordinal).toList();
    }
  }

  /**
   * A member of the cluster. Two members may have the same ordinal for a while: a dead one and its
   * replacement.
   *
   * @param replicas how many it has, of all shards
   * @param behind whether one of them isn't heard by its leader, or lags
   */
  public record Member(
      String id,
      int ordinal,
      boolean draining,
      boolean dead,
      boolean reachable,
      int replicas,
      int leaders,
      boolean behind) {}
}
