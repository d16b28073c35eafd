package dev.kvorum.operator.reconcile;

import dev.kvorum.client.admin.AdminBodies.KeyspaceSettings;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.BootstrapRecordObject;
import dev.kvorum.operator.model.NodeStatefulSet;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.model.RestartRequest;
import dev.kvorum.operator.observe.AdminEndpoint;
import dev.kvorum.operator.observe.AdminResponse;
import dev.kvorum.operator.observe.ExpansionRefusals;
import dev.kvorum.operator.observe.NodeAdminClient;
import dev.kvorum.operator.observe.Observation;
import dev.kvorum.operator.observe.Observer;
import dev.kvorum.operator.plan.ObservedState;
import dev.kvorum.operator.plan.Reason;
import dev.kvorum.operator.plan.Step;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Executes a step. A write fails if the object has changed since it was observed. */
final class StepExecutor {

  private final KubernetesClient client;
  private final NodeAdminClient admin;
  private final ServerSideApply serverSideApply;
  private final JournalWriter journalWriter;
  private final VolumeResizer volumes;

  StepExecutor(
      KubernetesClient client,
      NodeAdminClient admin,
      ServerSideApply serverSideApply,
      ExpansionRefusals refusals) {
    this.client = client;
    this.admin = admin;
    this.serverSideApply = serverSideApply;
    this.journalWriter = new JournalWriter(client);
    this.volumes = new VolumeResizer(client, refusals);
  }

  StepOutcome execute(Step step, KVCluster cluster, Observation observation) {
    try {
      return switch (step) {
        case Step.Idle idle -> new StepOutcome(StepOutcome.Phase.IDLE, "AsWanted", idle.because());
        case Step.Wait wait -> StepOutcome.waiting(wait.reason(), wait.because());
        case Step.Refuse refuse -> StepOutcome.refused(refuse);
        case Step.Scale scale -> scale(scale, cluster, observation);
        case Step.ScaleUnchanged scale -> scaleUnchanged(scale, observation.set().orElseThrow());
        case Step.Bootstrap bootstrap -> bootstrap(bootstrap, cluster, observation);
        case Step.Grow grow -> grow(grow, cluster, observation);
        case Step.CancelGrowth cancel -> cancel(cancel, cluster, observation);
        case Step.Release release -> release(release, observation);
        case Step.Replace replace -> replace(replace, observation);
        case Step.Restart restart -> restart(restart, cluster, observation);
        case Step.Reshard reshard -> reshard(reshard, observation);
        case Step.Replicate replicate -> replicate(replicate, observation);
        case Step.Drain drain -> drain(drain, observation);
        case Step.Undrain undrain -> undrain(undrain, observation);
        case Step.Remove remove ->
            answered(
                step, admin.send(contact(observation), AdminRoutes.REMOVE_NODE.of(remove.node())));
        case Step.Discard discard -> discard(discard, observation);
      };
    } catch (KubernetesClientException e) {
      return ApiErrors.isConflict(e)
          ? StepOutcome.overtaken(e)
          : StepOutcome.failed(step, String.valueOf(e.getMessage()));
    } catch (IOException e) {
      return StepOutcome.failed(step, String.valueOf(e.getMessage()));
    }
  }

  /** Updates the StatefulSet's pod template, and keeps its observed number of replicas. */
  Optional<Step.Refuse> refresh(KVCluster cluster, StatefulSet set) {
    StatefulSet wanted = NodeStatefulSet.of(cluster, set.getSpec().getReplicas(), claimSize(set));
    return serverSideApply.applyUnlessRecent(
        cluster, RestartRequest.carryOver(Optional.of(set), wanted), set);
  }

  private StepOutcome scale(Step.Scale step, KVCluster cluster, Observation observation) {
    Optional<Step.Refuse> taken = taken(step, cluster, observation);
    if (taken.isPresent()) {
      return StepOutcome.refused(taken.get());
    }
    if (step.nodes() > 0 && observation.record().isPresent()) {
      journalWriter.nodes(observation.record().get(), step.nodes());
    }
    Quantity size =
        observation
            .set()
            .map(StepExecutor::claimSize)
            .orElse(new Quantity(cluster.getSpec().storage().size()));
    StatefulSet set =
        RestartRequest.carryOver(
            observation.set(), NodeStatefulSet.of(cluster, step.nodes(), size));
    observation.set().ifPresent(seen -> ServerSideApply.setPreconditions(seen, set));
    return serverSideApply
        .apply(cluster, set)
        .map(StepOutcome::refused)
        .orElseGet(() -> StepOutcome.done(step));
  }

  private StepOutcome scaleUnchanged(Step.ScaleUnchanged step, StatefulSet set) {
    var patch =
        Map.of(
            "metadata",
            Map.of("resourceVersion", set.getMetadata().getResourceVersion()),
            "spec",
            Map.of("replicas", step.nodes()));
    client.resource(set).patch(PatchContext.of(PatchType.JSON_MERGE), Serialization.asJson(patch));
    return StepOutcome.done(step);
  }

  /**
   * Finds a volume claim that a new node would use by its name, and that wasn't created for this
   * cluster. Claims of this cluster have its labels, and are part of the observation. For ordinals
   * that the cluster had before, a claim without labels may have been restored by hand, and is
   * accepted.
   */
  private Optional<Step.Refuse> taken(Step.Scale step, KVCluster cluster, Observation observation) {
    int had =
        Math.max(
            observation.observed().journal().map(ObservedState.Journal::nodes).orElse(0),
            observation.observed().statefulSetReplicas().orElse(0));
    var metadata = cluster.getMetadata();
    return IntStream.range(had, step.nodes())
        .filter(ordinal -> !observation.claims().containsKey(ordinal))
        .mapToObj(ordinal -> ObjectNames.claim(metadata.getName(), ordinal))
        .map(client.persistentVolumeClaims().inNamespace(metadata.getNamespace())::withName)
        .flatMap(claim -> Optional.ofNullable(claim.get()).stream())
        .findFirst()
        .map(Ownership::nameTaken);
  }

  private static Quantity claimSize(StatefulSet set) {
    return Objects.requireNonNull(
        set.getSpec()
            .getVolumeClaimTemplates()
            .getFirst()
            .getSpec()
            .getResources()
            .getRequests()
            .get("storage"));
  }

  /**
   * Creates the bootstrap record. If one was created meanwhile, this fails, and that one counts.
   */
  private StepOutcome bootstrap(Step.Bootstrap step, KVCluster cluster, Observation observation) {
    var founders = new TreeMap<Integer, BootstrapRecordObject.Founder>();
    step.nodes()
        .forEach(
            (ordinal, node) ->
                founders.put(
                    ordinal,
                    new BootstrapRecordObject.Founder(
                        node,
                        Observer.peer(Objects.requireNonNull(observation.pods().get(ordinal)))
                            .orElseThrow())));
    client.resource(BootstrapRecordObject.of(cluster, founders)).create();
    return StepOutcome.done(step);
  }

  private StepOutcome grow(Step.Grow step, KVCluster cluster, Observation observation) {
    String size = cluster.getSpec().storage().size();
    var sizes = new TreeMap<Integer, String>();
    step.ordinals().forEach(ordinal -> sizes.put(ordinal, size));
    SortedMap<Integer, String> refused = volumes.ask(sizes, size, observation);
    return refused.isEmpty()
        ? StepOutcome.done(step)
        : StepOutcome.refused(
            Step.Grow.refused(ordinals(refused), refused.firstEntry().getValue()));
  }

  private StepOutcome cancel(Step.CancelGrowth step, KVCluster cluster, Observation observation) {
    var sizes = new TreeMap<Integer, String>();
    step.bytes().forEach((ordinal, bytes) -> sizes.put(ordinal, VolumeResizer.text(bytes)));
    SortedMap<Integer, String> refused =
        volumes.ask(sizes, cluster.getSpec().storage().size(), observation);
    return refused.isEmpty()
        ? StepOutcome.done(step)
        : StepOutcome.refused(
            Step.CancelGrowth.refused(ordinals(refused), refused.firstEntry().getValue()));
  }

  private static SortedSet<Integer> ordinals(SortedMap<Integer, String> refused) {
    return new TreeSet<>(refused.keySet());
  }

  private StepOutcome release(Step.Release step, Observation observation) {
    Pod pod = Objects.requireNonNull(observation.pods().get(step.ordinal()));
    delete("pods", pod, only(pod).withGracePeriodSeconds(0L));
    return StepOutcome.done(step);
  }

  /**
   * Deletes the pod only if it is unchanged: without a permit a running one must not be stopped.
   */
  private StepOutcome replace(Step.Replace step, Observation observation) {
    Pod pod = Objects.requireNonNull(observation.pods().get(step.ordinal()));
    delete(
        "pods",
        pod,
        only(pod)
            .editPreconditions()
            .withResourceVersion(pod.getMetadata().getResourceVersion())
            .endPreconditions());
    return StepOutcome.done(step);
  }

  private StepOutcome restart(Step.Restart step, KVCluster cluster, Observation observation)
      throws IOException {
    if (hasNewTerminatingPod(cluster, observation)) {
      return StepOutcome.waiting(Reason.OVERTAKEN, "a pod was evicted meanwhile");
    }
    if (step.permitOf().isPresent()) {
      AdminResponse<?> permit =
          admin.send(contact(observation), AdminRoutes.PERMIT_STOP.of(step.permitOf().get()));
      if (permit.status() == 409) {
        return StepOutcome.waiting(
            Reason.NO_PERMIT,
            "%s; the cluster doesn't let it stop now: %s".formatted(step.because(), permit.why()));
      }
      if (!permit.isSuccess()) {
        return StepOutcome.failed(step, permit.why());
      }
    }
    Pod pod = Objects.requireNonNull(observation.pods().get(step.ordinal()));
    delete("pods", pod, only(pod));
    return StepOutcome.done(step);
  }

  /**
   * Whether a pod is terminating that wasn't when it was observed. The PodDisruptionBudget was
   * closed only after the observation:
   *
   * <ol>
   *   <li>All nodes are healthy when observed. Somebody drains a machine, and a pod is evicted.
   *   <li>Its node still serves for some seconds, so that another node gets the permit to stop.
   *   <li>Both nodes are down.
   * </ol>
   */
  private boolean hasNewTerminatingPod(KVCluster cluster, Observation observation) {
    var metadata = cluster.getMetadata();
    Set<String> staying =
        client
            .pods()
            .inNamespace(metadata.getNamespace())
            .withLabels(ObjectNames.selector(metadata.getName()))
            .list()
            .getItems()
            .stream()
            .filter(StepExecutor::stays)
            .map(pod -> pod.getMetadata().getUid())
            .collect(Collectors.toSet());
    return observation.pods().values().stream()
        .anyMatch(pod -> stays(pod) && !staying.contains(pod.getMetadata().getUid()));
  }

  private static boolean stays(Pod pod) {
    return pod.getMetadata().getDeletionTimestamp() == null;
  }

  private StepOutcome reshard(Step.Reshard step, Observation observation) throws IOException {
    AdminResponse<?> answer = resize(observation, Optional.of(step.shards()), Optional.empty());
    return answer.status() == 409
        ? StepOutcome.refused(new Step.Refuse(Reason.SHARDS_REFUSED, answer.why()))
        : answered(step, answer);
  }

  private StepOutcome replicate(Step.Replicate step, Observation observation) throws IOException {
    AdminResponse<?> answer =
        resize(observation, Optional.empty(), Optional.of(step.replicationFactor()));
    return answer.isRefusal()
        ? StepOutcome.refused(
            new Step.Refuse(Reason.REPLICATION_REFUSED, step.because() + ": " + answer.why()))
        : answered(step, answer);
  }

  private AdminResponse<?> resize(
      Observation observation, Optional<Integer> shards, Optional<Integer> replicas)
      throws IOException {
    return admin.send(
        contact(observation),
        AdminRoutes.PUT_KEYSPACE.with(KeyspaceSettings.ofSize(shards, replicas), "default"));
  }

  private StepOutcome drain(Step.Drain step, Observation observation) throws IOException {
    journalWriter.draining(observation.record().orElseThrow(), OptionalInt.of(step.ordinal()));
    return answered(step, admin.send(contact(observation), AdminRoutes.DRAIN_NODE.of(step.node())));
  }

  private StepOutcome undrain(Step.Undrain step, Observation observation) throws IOException {
    for (String node : step.nodes()) {
      AdminResponse<?> answer = admin.send(contact(observation), AdminRoutes.UNDRAIN_NODE.of(node));
      if (!answer.isSuccess()) {
        return StepOutcome.failed(step, answer.why());
      }
    }
    journalWriter.draining(observation.record().orElseThrow(), OptionalInt.empty());
    return StepOutcome.done(step);
  }

  private StepOutcome discard(Step.Discard step, Observation observation) {
    PersistentVolumeClaim claim = Objects.requireNonNull(observation.claims().get(step.ordinal()));
    delete("persistentvolumeclaims", claim, only(claim));
    return StepOutcome.done(step);
  }

  /** Deletes only this object, not a later one of the same name. */
  private static DeleteOptionsBuilder only(HasMetadata object) {
    return new DeleteOptionsBuilder()
        .withNewPreconditions()
        .withUid(object.getMetadata().getUid())
        .endPreconditions();
  }

  private void delete(String plural, HasMetadata object, DeleteOptionsBuilder options) {
    var metadata = object.getMetadata();
    client.raw(
        "/api/v1/namespaces/%s/%s/%s"
            .formatted(metadata.getNamespace(), plural, metadata.getName()),
        "DELETE",
        options.build());
  }

  private static StepOutcome answered(Step step, AdminResponse<?> answer) {
    return answer.isSuccess() ? StepOutcome.done(step) : StepOutcome.failed(step, answer.why());
  }

  private static AdminEndpoint contact(Observation observation) throws IOException {
    Optional<AdminEndpoint> contact = observation.contact();
    return contact.orElseThrow(() -> new IOException("no node of the cluster answers"));
  }
}
