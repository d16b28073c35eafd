package dev.kvorum.operator.observe;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.StatusInfo;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.model.RestartRequest;
import dev.kvorum.operator.plan.ObservedState;
import dev.kvorum.operator.plan.ObservedState.Claim;
import dev.kvorum.operator.plan.ObservedState.Journal;
import dev.kvorum.operator.plan.ObservedState.NodeStatus;
import dev.kvorum.operator.plan.ObservedState.Volume;
import dev.kvorum.operator.tls.CertificateProblem;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Reads the state of a cluster. Throws {@code KubernetesClientException} as the client does. */
public final class Observer {

  private static final Logger LOG = System.getLogger(Observer.class.getName());
  private static final JsonMapper JSON = new JsonMapper();

  private final KubernetesClient client;
  private final NodeAdminClient admin;
  private final ExpansionRefusals refusals;
  private final AdminEndpoints endpoints;
  private final WarningReader warnings;

  public Observer(KubernetesClient client, NodeAdminClient admin, ExpansionRefusals refusals) {
    this.client = client;
    this.admin = admin;
    this.refusals = refusals;
    this.endpoints = new AdminEndpoints(client);
    this.warnings = new WarningReader(admin, System::nanoTime);
  }

  /**
   * The resource as the API server has it; empty once it is deleted. The cache may be stale: when a
   * proxy or NAT drops a watch's connection silently, the watch gets no events for many minutes.
   */
  public Optional<KVCluster> current(KVCluster cached) {
    return Optional.ofNullable(
        client
            .resources(KVCluster.class)
            .inNamespace(cached.getMetadata().getNamespace())
            .withName(cached.getMetadata().getName())
            .get());
  }

  /**
   * The bootstrap record is read after the nodes have answered. If it were read before:
   *
   * <ol>
   *   <li>There is no record yet.
   *   <li>The cluster is formed meanwhile: by the previous leader among the operators, or by this
   *       one, which may still be reconciling a resource that was deleted and applied again.
   *   <li>The nodes report that they belong to a cluster, and its record seems lost.
   * </ol>
   */
  public Observation observe(KVCluster cluster) {
    String name = cluster.getMetadata().getName();
    String namespace = cluster.getMetadata().getNamespace();
    Optional<StatefulSet> set =
        Optional.ofNullable(
            client.apps().statefulSets().inNamespace(namespace).withName(name).get());
    SortedMap<Integer, Pod> pods =
        byOrdinal(
            ObjectNames.pod(name, 0),
            client
                .pods()
                .inNamespace(namespace)
                .withLabels(ObjectNames.selector(name))
                .list()
                .getItems());
    SortedMap<Integer, AdminEndpoint> running = new TreeMap<>();
    SortedMap<Integer, String> unverified = new TreeMap<>();
    for (var pod : pods.entrySet()) {
      try {
        endpoints.of(cluster, pod.getValue()).ifPresent(node -> running.put(pod.getKey(), node));
      } catch (CertificateProblem e) {
        unverified.put(pod.getKey(), String.valueOf(e.getMessage()));
      }
    }
    NodePoll<StatusInfo> poll = NodePoll.of(admin, running, AdminRoutes.STATUS.of());
    unverified.putAll(poll.unverified());
    SortedMap<Integer, StatusInfo> statuses = poll.answers();
    Optional<ConfigMap> record =
        Optional.ofNullable(
            client.configMaps().inNamespace(namespace).withName(ObjectNames.record(name)).get());
    Optional<Journal> journal = record.map(Observer::journal);
    int nodes =
        Math.max(
            journal.map(Journal::nodes).orElse(0),
            set.map(each -> each.getSpec().getReplicas()).orElse(0));
    SortedMap<Integer, PersistentVolumeClaim> claims = claims(namespace, name, nodes);
    SortedMap<Integer, AdminEndpoint> joined = new TreeMap<>(running);
    joined.keySet().removeIf(each -> !statuses.containsKey(each));
    joined
        .keySet()
        .removeIf(each -> Objects.requireNonNull(statuses.get(each)).clusterId().isEmpty());
    SortedMap<Integer, ClusterInfo> clusters =
        NodePoll.of(admin, joined, AdminRoutes.CLUSTER.of()).answers();
    Optional<Integer> best = best(clusters);
    joined.keySet().retainAll(best.stream().toList());
    var floor =
        new FloorReader(
            record,
            pods,
            statuses,
            clusters,
            NodePoll.of(admin, joined, AdminRoutes.UPGRADE.of()).answers());
    boolean shouldAnswer = record.isPresent() && !cluster.getSpec().hibernate();
    Optional<List<NodeWarning>> warningsWithoutContact =
        shouldAnswer ? Optional.empty() : Optional.of(List.of());
    ObservedState observedState =
        new ObservedState(
            journal,
            set.map(each -> OptionalInt.of(each.getSpec().getReplicas()))
                .orElse(OptionalInt.empty()),
            volumes(claims, cluster.getSpec().storage().size()),
            states(set.filter(each -> isOf(cluster, each)), pods, statuses),
            set.map(each -> unmade(name, each, pods)).orElse(Collections.emptySortedMap()),
            best.map(clusters::get).map(info -> ClusterResponse.cluster(name, info)),
            floor.floor(cluster, set));
    return new Observation(
        observedState,
        set,
        record,
        pods,
        claims,
        statuses,
        best.map(clusters::get),
        best.map(running::get),
        floor.level(),
        unverified,
        best.isEmpty()
            ? warningsWithoutContact
            : warnings.read(
                best.map(running::get).orElseThrow(), best.map(clusters::get).orElseThrow()));
  }

  /** Why missing pods couldn't be created. Only messages depend on this, no decision. */
  private SortedMap<Integer, String> unmade(
      String name, StatefulSet set, SortedMap<Integer, Pod> pods) {
    SortedSet<Integer> missing = new TreeSet<>();
    IntStream.range(0, set.getSpec().getReplicas()).forEach(missing::add);
    missing.removeAll(pods.keySet());
    if (missing.isEmpty()) {
      return Collections.emptySortedMap();
    }
    try {
      return PodCreationFailures.refused(
          name,
          missing,
          client
              .v1()
              .events()
              .inNamespace(set.getMetadata().getNamespace())
              .withField("involvedObject.uid", set.getMetadata().getUid())
              .list()
              .getItems());
    } catch (KubernetesClientException e) {
      LOG.log(Level.WARNING, "can''t read why pods are missing: {0}", e.getMessage());
      return Collections.emptySortedMap();
    }
  }

  /**
   * The cluster's volume claims, found by label. Those of its nodes are also found by name, as the
   * StatefulSet does it: a claim that was restored by hand may lack the labels.
   */
  private SortedMap<Integer, PersistentVolumeClaim> claims(
      String namespace, String cluster, int nodes) {
    var all = client.persistentVolumeClaims().inNamespace(namespace);
    SortedMap<Integer, PersistentVolumeClaim> claims =
        byOrdinal(
            ObjectNames.claim(cluster, 0),
            all.withLabels(ObjectNames.selector(cluster)).list().getItems());
    for (int ordinal = 0; ordinal < nodes; ordinal++) {
      claims.computeIfAbsent(ordinal, each -> all.withName(ObjectNames.claim(cluster, each)).get());
    }
    return claims;
  }

  /** The peer address of a pod. */
  public static Optional<String> peer(Pod pod) {
    return PodState.address(pod).map(host -> host + ":" + ObjectNames.PEER_PORT);
  }

  /** Prefers a node that hears the coordinator, then the one with the newest cluster state. */
  private static Optional<Integer> best(SortedMap<Integer, ClusterInfo> clusters) {
    return clusters.entrySet().stream()
        .max(
            Comparator.<Map.Entry<Integer, ClusterInfo>, Boolean>comparing(
                    each -> each.getValue().conductorHeard())
                .thenComparingLong(each -> each.getValue().version()))
        .map(Map.Entry::getKey);
  }

  static Journal journal(ConfigMap record) {
    Set<String> founders = new HashSet<>();
    try {
      var data = Optional.ofNullable(record.getData()).orElse(Map.of());
      JSON.readTree(data.getOrDefault(ObjectNames.RECORD_KEY, "{}"))
          .path("nodes")
          .forEach(node -> founders.add(node.path("id").asText()));
    } catch (IOException e) {
      throw new IllegalStateException(
          "ConfigMap " + record.getMetadata().getName() + " holds no JSON", e);
    }
    var notes = Optional.ofNullable(record.getMetadata().getAnnotations()).orElse(Map.of());
    String nodes =
        notes.getOrDefault(ObjectNames.NODES_ANNOTATION, String.valueOf(founders.size()));
    String draining = notes.get(ObjectNames.DRAINING_ANNOTATION);
    return new Journal(
        Integer.parseInt(nodes),
        draining == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(draining)),
        founders);
  }

  private SortedMap<Integer, Volume> volumes(
      SortedMap<Integer, PersistentVolumeClaim> claims, String wanted) {
    SortedMap<Integer, Volume> volumes = new TreeMap<>();
    claims.forEach(
        (ordinal, claim) -> {
          Quantity size = claim.getSpec().getResources().getRequests().get("storage");
          volumes.put(
              ordinal,
              new Volume(
                  Quantity.getAmountInBytes(size).longValue(),
                  state(claim),
                  refusals.of(claim.getMetadata().getUid(), wanted),
                  VolumeExpansion.shortfall(claim)));
        });
    return volumes;
  }

  private static Claim state(PersistentVolumeClaim claim) {
    if (claim.getMetadata().getDeletionTimestamp() != null) {
      return Claim.TERMINATING;
    }
    if (claim.getStatus() != null && "Bound".equals(claim.getStatus().getPhase())) {
      return Claim.BOUND;
    }
    var spec = claim.getSpec();
    boolean isNew =
        spec.getVolumeName() == null
            && spec.getDataSource() == null
            && spec.getDataSourceRef() == null;
    return isNew ? Claim.PENDING : Claim.PENDING_WITH_DATA;
  }

  /**
   * A pod of a deleted StatefulSet counts as terminating. The garbage collector will delete it,
   * though the pod may be ready until then.
   *
   * @param set empty if this resource has none
   */
  private SortedMap<Integer, ObservedState.Pod> states(
      Optional<StatefulSet> set,
      SortedMap<Integer, Pod> pods,
      SortedMap<Integer, StatusInfo> statuses) {
    SortedMap<Integer, ObservedState.Pod> states = new TreeMap<>();
    pods.forEach(
        (ordinal, pod) -> {
          Optional<NodeStatus> told =
              Optional.ofNullable(statuses.get(ordinal)).map(ClusterResponse::nodeStatus);
          ObservedState.Pod own = PodState.of(pod, stranded(pod), told);
          ObservedState.Pod reported =
              own.ready() || own.trouble().isPresent()
                  ? own
                  : machineTrouble(pod).map(own::withTrouble).orElse(own);
          ObservedState.Pod state =
              set.filter(each -> isOf(each, pod)).isPresent() ? reported : reported.ending();
          boolean restarts = set.filter(each -> RestartRequest.isPending(each, pod)).isPresent();
          states.put(ordinal, restarts ? state.awaitingRestart() : state);
        });
    return states;
  }

  /** Whether an object has this owner and not a predecessor of it, or can be adopted by it. */
  private static boolean isOf(HasMetadata owner, HasMetadata object) {
    return !owner.isMarkedForDeletion()
        && (object.getMetadata().getOwnerReferences().isEmpty()
            || object.hasOwnerReferenceFor(owner.getMetadata().getUid()));
  }

  /** The pod of a lost machine shows no cause. Only messages depend on this, no decision. */
  private Optional<String> machineTrouble(Pod pod) {
    try {
      return Optional.ofNullable(pod.getSpec().getNodeName())
          .map(name -> client.nodes().withName(name).get())
          .filter(Observer::isNotReady)
          .map(machine -> "its machine %s is not ready".formatted(machine.getMetadata().getName()));
    } catch (KubernetesClientException e) {
      LOG.log(Level.WARNING, "can''t read whether a machine is ready: {0}", e.getMessage());
      return Optional.empty();
    }
  }

  private static boolean isNotReady(Node machine) {
    return machine.getStatus() != null
        && machine.getStatus().getConditions().stream()
            .anyMatch(each -> each.getType().equals("Ready") && !each.getStatus().equals("True"));
  }

  /** Whether the pod is terminating on a Kubernetes node that no longer exists. */
  private boolean stranded(Pod pod) {
    String node = pod.getSpec().getNodeName();
    return pod.getMetadata().getDeletionTimestamp() != null
        && node != null
        && client.nodes().withName(node).get() == null;
  }

  /**
   * @param first the name of the object with ordinal 0; the others differ in the number at the end
   */
  private static <T extends HasMetadata> SortedMap<Integer, T> byOrdinal(
      String first, List<T> objects) {
    String prefix = first.substring(0, first.length() - 1);
    SortedMap<Integer, T> ordered = new TreeMap<>();
    for (T object : objects) {
      String name = object.getMetadata().getName();
      if (name.startsWith(prefix) && name.substring(prefix.length()).matches("0|[1-9]\\d{0,5}")) {
        ordered.put(Integer.parseInt(name.substring(prefix.length())), object);
      }
    }
    return ordered;
  }
}
