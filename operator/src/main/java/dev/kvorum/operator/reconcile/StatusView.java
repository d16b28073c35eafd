package dev.kvorum.operator.reconcile;

import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.StatusInfo;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVClusterStatus;
import dev.kvorum.operator.api.KVClusterStatus.NodeView;
import dev.kvorum.operator.api.KVClusterStatus.OperationView;
import dev.kvorum.operator.api.KVClusterStatus.ReceiptView;
import dev.kvorum.operator.api.KVClusterStatus.ShardView;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.observe.ClusterResponse;
import dev.kvorum.operator.observe.Observation;
import dev.kvorum.operator.observe.VolumeExpansion;
import dev.kvorum.operator.plan.DesiredState;
import dev.kvorum.operator.plan.ObservedState;
import dev.kvorum.operator.plan.ObservedState.Member;
import dev.kvorum.operator.plan.Planner;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Quantity;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Builds {@code status} from an observation and the outcome of its step. */
final class StatusView implements Conditions.Nodes {

  private static final KVClusterStatus NOTHING =
      new KVClusterStatus(
          null, null, null, null, null, null, null, null, null, null, null, null, null, null, null,
          null, null);

  private final KVCluster resource;
  private final DesiredState desiredState;
  private final Observation observation;
  private final JoiningNodes joining;
  private final RestartingNodes restarting;
  private final Map<String, String> names = new HashMap<>();

  StatusView(KVCluster resource, DesiredState desiredState, Observation observation, Instant now) {
    this.resource = resource;
    this.desiredState = desiredState;
    this.observation = observation;
    joining = new JoiningNodes(Optional.ofNullable(resource.getStatus()), observation, now);
    restarting = new RestartingNodes(Optional.ofNullable(resource.getStatus()), observation, now);
    members()
        .forEach(
            member ->
                names.put(
                    member.id(),
                    ObjectNames.pod(resource.getMetadata().getName(), member.ordinal())));
  }

  static KVClusterStatus of(
      SecurityConditions security,
      DesiredState desiredState,
      StepOutcome stepOutcome,
      Optional<ReceiptView> receipt,
      BackupReport backups,
      Instant now) {
    return new StatusView(security.cluster(), desiredState, security.observation(), now)
        .whole(security, stepOutcome, receipt, backups, now);
  }

  /** After a failed observation: the previous status, with conditions that report the failure. */
  static KVClusterStatus ofFailedObservation(KVCluster resource, String why, Instant now) {
    KVClusterStatus before = resource.getStatus() == null ? NOTHING : resource.getStatus();
    return new KVClusterStatus(
        before.observedGeneration(),
        Conditions.ofFailedObservation(ConditionMetadata.of(resource, now), why),
        before.replicas(),
        before.selector(),
        before.clusterId(),
        before.nodesReady(),
        before.shardCount(),
        before.leaderSpread(),
        before.survives(),
        before.version(),
        before.minStorageSize(),
        before.backup(),
        before.initialBackup(),
        before.emptyClaims(),
        before.nodes(),
        before.shards(),
        before.operation());
  }

  private KVClusterStatus whole(
      SecurityConditions security,
      StepOutcome stepOutcome,
      Optional<ReceiptView> receipt,
      BackupReport backups,
      Instant now) {
    Optional<OperationView> before =
        Optional.ofNullable(resource.getStatus()).map(KVClusterStatus::operation);
    ObservedState seen = observation.observed();
    ConditionMetadata metadata = ConditionMetadata.of(resource, now);
    List<Condition> conditions =
        new ArrayList<>(new Conditions(desiredState, seen, stepOutcome, metadata, this).all());
    if (InitialRestore.isAwaited(resource, observation)) {
      conditions.replaceAll(each -> Conditions.whileRestoring(each, stepOutcome, metadata));
    }
    conditions.add(ComparisonCondition.of(desiredState.name(), observation.cluster(), metadata));
    conditions.addAll(security.all(metadata));
    backups.condition().ifPresent(conditions::add);
    observation
        .cluster()
        .map(
            cluster ->
                new CopyConditions(
                    cluster, stepOutcome.phase() == StepOutcome.Phase.IDLE, metadata))
        .ifPresent(copies -> conditions.replaceAll(copies::withProgress));
    List<String> emptyClaims = Planner.emptyClaims(desiredState, seen);
    return new KVClusterStatus(
        resource.getMetadata().getGeneration(),
        Conditions.withReconciling(
            new WarningConditions(observation.warnings(), metadata).addTo(conditions), metadata),
        observation.pods().size(),
        selector(),
        observation.cluster().map(ClusterInfo::clusterId).orElse(null),
        (seen.isServingUnknown() ? "?" : Conditions.serving(desiredState, seen))
            + "/"
            + desiredState.nodes(),
        observation.cluster().map(ClusterResponse::shards).orElse(null),
        leaderSpread(),
        observation
            .cluster()
            .flatMap(cluster -> ZoneStatus.survives(resource.getSpec(), cluster))
            .orElse(null),
        version(),
        VolumeExpansion.minStorageSize(observation, desiredState.nodes())
            .map(Quantity::toString)
            .orElse(null),
        backups.status().orElse(null),
        observation.record().flatMap(InitialRestore::backup).orElse(null),
        emptyClaims.isEmpty() ? null : emptyClaims,
        nodes(),
        shards(),
        operation(stepOutcome, before, receipt, now));
  }

  private List<Member> members() {
    return observation.observed().cluster().map(ObservedState.Cluster::members).orElse(List.of());
  }

  /** The zone is that of the pod's machine. A dead node of that ordinal may have been elsewhere. */
  @Override
  public String placedName(int ordinal) {
    Optional<String> machine =
        Optional.ofNullable(observation.pods().get(ordinal))
            .map(pod -> pod.getSpec().getNodeName());
    Optional<String> zone =
        observation
            .cluster()
            .flatMap(
                cluster ->
                    machine.isPresent()
                        ? cluster.topology().map(known -> known.machines().get(machine.get()))
                        : members().stream()
                            .filter(member -> member.ordinal() == ordinal)
                            .flatMap(member -> ZoneStatus.zoneOf(member.id(), cluster).stream())
                            .findFirst())
            .filter(name -> !name.isEmpty());
    return ObjectNames.pod(desiredState.name(), ordinal)
        + machine.map(name -> " on " + name).orElse("")
        + zone.map(name -> " in zone " + name).orElse("");
  }

  @Override
  public boolean isOnItsWay(int ordinal) {
    return joining.isOnItsWay(ordinal) || restarting.isOnItsWay(ordinal);
  }

  private String selector() {
    return ObjectNames.selector(resource.getMetadata().getName()).entrySet().stream()
        .map(label -> label.getKey() + "=" + label.getValue())
        .collect(Collectors.joining(","));
  }

  private @Nullable String leaderSpread() {
    var leaders = new TreeMap<Integer, Integer>();
    members().forEach(member -> leaders.merge(member.ordinal(), member.leaders(), Integer::sum));
    return leaders.isEmpty()
        ? null
        : leaders.values().stream().map(String::valueOf).collect(Collectors.joining("/"));
  }

  private @Nullable String version() {
    var versions = new TreeSet<String>();
    observation.statuses().values().forEach(status -> versions.add(status.version()));
    return versions.isEmpty() ? null : String.join(", ", versions);
  }

  List<NodeView> nodes() {
    List<NodeView> nodes = new ArrayList<>();
    var ordinals = new TreeSet<>(observation.pods().keySet());
    ordinals.addAll(observation.observed().creationFailures().keySet());
    members().forEach(member -> ordinals.add(member.ordinal()));
    for (int ordinal : ordinals) {
      List<Member> here = members().stream().filter(member -> member.ordinal() == ordinal).toList();
      here.forEach(member -> nodes.add(node(ordinal, Optional.of(member))));
      if (here.isEmpty()) {
        nodes.add(node(ordinal, Optional.empty()));
      }
    }
    return nodes;
  }

  private NodeView node(int ordinal, Optional<Member> member) {
    Optional<StatusInfo> status = Optional.ofNullable(observation.statuses().get(ordinal));
    String state =
        member
            .map(each -> (each.dead() ? "dead" : "member") + (each.draining() ? ", draining" : ""))
            .map(text -> text + mark(ordinal))
            .or(() -> status.map(StatusInfo::phase))
            .orElse("silent");
    boolean isUnknown = member.isEmpty() && observation.observed().isServingUnknown();
    return new NodeView(
        ObjectNames.pod(resource.getMetadata().getName(), ordinal),
        ordinal,
        member
            .flatMap(each -> ZoneStatus.zoneOf(each.id(), observation.cluster().orElseThrow()))
            .orElse(null),
        member.map(Member::id).or(() -> status.map(StatusInfo::nodeId)).orElse(null),
        state,
        isUnknown ? null : member.map(Member::reachable).orElse(false),
        isUnknown ? null : member.map(Member::replicas).orElse(0),
        isUnknown ? null : member.map(Member::leaders).orElse(0),
        status.map(StatusInfo::version).orElse(null),
        observation.observed().trouble(ordinal).orElse(null));
  }

  private String mark(int ordinal) {
    if (joining.contains(ordinal)) {
      return JoiningNodes.MARK;
    }
    return restarting.contains(ordinal) ? RestartingNodes.MARK : "";
  }

  private List<ShardView> shards() {
    List<ShardView> shards = new ArrayList<>();
    observation
        .cluster()
        .ifPresent(cluster -> cluster.shards().forEach(shard -> shards.add(shard(shard))));
    return shards;
  }

  private ShardView shard(ClusterInfo.Shard shard) {
    List<String> replicas = new ArrayList<>();
    long lag = 0;
    for (ClusterInfo.Replica replica : shard.replicas()) {
      replicas.add(name(replica.node()));
      lag = Math.max(lag, replica.lag().orElse(0L));
    }
    return new ShardView(
        shard.id(),
        shard.keyspace(),
        shard.phase(),
        shard.leaderNode().map(this::name).orElse(null),
        replicas,
        lag);
  }

  private String name(String node) {
    return names.getOrDefault(node, node);
  }

  private OperationView operation(
      StepOutcome stepOutcome,
      Optional<OperationView> before,
      Optional<ReceiptView> receipt,
      Instant now) {
    Optional<OperationView> same =
        before.filter(
            last ->
                stepOutcome.reason().equals(last.step())
                    && stepOutcome.phase().word().equals(last.phase()));
    return new OperationView(
        stepOutcome.reason(),
        stepOutcome.phase().word(),
        stepOutcome.message(),
        same.map(OperationView::since)
            .orElseGet(() -> now.truncatedTo(ChronoUnit.SECONDS).toString()),
        observation.observed().cluster().map(ObservedState.Cluster::running).orElse(List.of()),
        receipt.or(() -> before.map(OperationView::receipt)).orElse(null));
  }
}
