package dev.kvorum.operator.reconcile;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.ClusterIngress;
import dev.kvorum.operator.model.DisruptionBudget;
import dev.kvorum.operator.model.NetworkPolicies;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.model.SupportingObjects;
import dev.kvorum.operator.observe.Observation;
import dev.kvorum.operator.plan.Evictions;
import dev.kvorum.operator.plan.Reason;
import dev.kvorum.operator.plan.Step;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Applies the objects that a cluster's pods can run without. Each is applied by itself, and
 * failures are reported: an Ingress that a webhook refuses doesn't keep volumes from growing.
 */
final class OptionalObjects {

  private final KubernetesClient client;
  private final ServerSideApply serverSideApply;
  private final OptionalKinds optionalKinds;

  /** The namespace of the operator's pod. */
  private final String operatorNamespace;

  OptionalObjects(
      KubernetesClient client, ServerSideApply serverSideApply, OptionalKinds optionalKinds) {
    this.client = client;
    this.operatorNamespace = Objects.requireNonNullElse(client.getNamespace(), "default");
    this.serverSideApply = serverSideApply;
    this.optionalKinds = optionalKinds;
  }

  /**
   * @return the objects that couldn't be applied, with reasons
   */
  List<Step.Refuse> reconcile(KVCluster cluster) {
    List<Step.Refuse> undone = new ArrayList<>();
    attempt(
            "Service",
            () -> serverSideApply.applyUnlessRecent(cluster, SupportingObjects.clients(cluster)))
        .ifPresent(undone::add);
    attempt("NetworkPolicy", () -> networkPolicy(cluster)).ifPresent(undone::add);
    attempt("The Service of admin.service", () -> adminService(cluster)).ifPresent(undone::add);
    attempt("Ingress", () -> ingress(cluster)).ifPresent(undone::add);
    attempt("PodMonitor", () -> optionalKinds.monitor(cluster)).ifPresent(undone::add);
    attempt("HTTPRoute", () -> optionalKinds.route(cluster)).ifPresent(undone::add);
    return undone;
  }

  /** Updates the common labels and annotations of volume claims, record and certificates. */
  Optional<Step.Refuse> commonMetadata(KVCluster cluster, Observation observation) {
    return attempt(
        "commonLabels or commonAnnotations",
        () -> {
          new CommonMetadata(client).reconcile(cluster, observation);
          return Optional.empty();
        });
  }

  /**
   * Applies the NetworkPolicy. The first pods of a cluster wait for it; if it is refused later,
   * running pods go on.
   */
  Optional<Step.Refuse> networkPolicy(KVCluster cluster) {
    return serverSideApply.applyUnlessRecent(
        cluster, NetworkPolicies.of(cluster, operatorNamespace));
  }

  /**
   * Applies the PodDisruptionBudget for the current observation. A stale one could allow an
   * eviction while another pod is down, or none although all nodes are healthy.
   *
   * @param nodes the replicas of the StatefulSet
   */
  Optional<Step.Refuse> budget(KVCluster cluster, int nodes, Evictions evictions) {
    boolean besides = evictions.blocked().isEmpty() && !evictions.spare().isEmpty();
    PodDisruptionBudget budget =
        besides
            ? DisruptionBudget.excluding(cluster, nodes, evictions.spare())
            : DisruptionBudget.of(cluster, evictions.blocked().isEmpty() ? 1 : 0);
    return attempt(budget.getKind(), () -> serverSideApply.applyUnlessRecent(cluster, budget));
  }

  private static Optional<Step.Refuse> attempt(String kind, Supplier<Optional<Step.Refuse>> part) {
    try {
      return part.get();
    } catch (KubernetesClientException e) {
      return Optional.of(
          new Step.Refuse(
              Reason.APPLY_FAILED,
              kind + " couldn't be applied, and is tried again: " + ApiErrors.message(e)));
    }
  }

  private Optional<Step.Refuse> adminService(KVCluster cluster) {
    var metadata = cluster.getMetadata();
    return serverSideApply.applyOrDelete(
        cluster,
        SupportingObjects.admin(cluster),
        client
            .services()
            .inNamespace(metadata.getNamespace())
            .withName(ObjectNames.adminService(metadata.getName())));
  }

  private Optional<Step.Refuse> ingress(KVCluster cluster) {
    var metadata = cluster.getMetadata();
    return serverSideApply.applyOrDelete(
        cluster,
        ClusterIngress.of(cluster),
        client
            .network()
            .v1()
            .ingresses()
            .inNamespace(metadata.getNamespace())
            .withName(metadata.getName()));
  }
}
