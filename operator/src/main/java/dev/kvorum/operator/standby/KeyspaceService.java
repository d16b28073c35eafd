package dev.kvorum.operator.standby;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVStandby;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.model.SupportingObjects;
import dev.kvorum.operator.reconcile.ApiErrors;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The Service of {@code spec.serviceName}, which leads to the side that serves a keyspace.
 *
 * <p>The KVStandbys of both directions share the Service, so none of them owns it, and each changes
 * its selector only once, at its own promotion. Otherwise:
 *
 * <ol>
 *   <li>The keyspace is switched from the cluster a to b.
 *   <li>The cluster b is cut off, and a standby in a is promoted by force.
 *   <li>The cluster b comes back, and the first KVStandby leads the applications to it again.
 * </ol>
 *
 * @param sides the clusters that own the Service, so that it goes with the last of them
 */
record KeyspaceService(KubernetesClient client, KVStandby resource, List<KVCluster> sides) {
  private static final String KEYSPACE_LABEL = "kvorum.dev/keyspace";

  /**
   * Creates the Service if it is missing.
   *
   * @return why the Service can't follow the keyspace
   */
  Optional<Cause> createFor(KVCluster serving) {
    if (resource.getSpec().serviceName() == null) {
      return Optional.empty();
    }
    try {
      Service found = Optional.ofNullable(service().get()).orElseGet(() -> create(serving));
      return isOwn(found)
          ? Optional.empty()
          : Optional.of(
              new Cause(
                  "ServiceNameTaken",
                  "Service %s exists and is not that of the keyspace %s in these clusters, so it is left unchanged: choose another serviceName"
                      .formatted(found.getMetadata().getName(), resource.keyspace())));
    } catch (KubernetesClientException e) {
      if (!ApiErrors.isRefusal(e)) {
        throw e;
      }
      return Optional.of(
          new Cause("ServiceRefused", "the API server refuses: " + ApiErrors.message(e)));
    }
  }

  /** Changes only selector and owners, so what a user has added stays, such as a type. */
  Optional<Cause> moveTo(KVCluster serving) {
    Optional<Cause> problem = createFor(serving);
    if (resource.getSpec().serviceName() != null && problem.isEmpty()) {
      var patch =
          Map.of(
              "metadata", Map.of("ownerReferences", owners()),
              "spec", Map.of("selector", ObjectNames.selector(serving.getMetadata().getName())));
      service().patch(PatchContext.of(PatchType.JSON_MERGE), Serialization.asJson(patch));
    }
    return problem;
  }

  /** Other clusters of the namespace may have a keyspace of the same name. */
  private boolean isOwn(Service found) {
    String selected = found.getSpec().getSelector().getOrDefault(ObjectNames.CLUSTER_LABEL, "");
    return resource.keyspace().equals(found.getMetadata().getLabels().get(KEYSPACE_LABEL))
        && (selected.equals(resource.getSpec().cluster())
            || selected.equals(resource.getSpec().source().cluster()));
  }

  private Service create(KVCluster serving) {
    var own = SupportingObjects.clients(serving).getSpec();
    return client
        .resource(
            new ServiceBuilder()
                .withNewMetadata()
                .withName(resource.getSpec().serviceName())
                .withNamespace(resource.getMetadata().getNamespace())
                .addToLabels(serving.getSpec().commonLabels())
                .addToLabels(KEYSPACE_LABEL, resource.keyspace())
                .withOwnerReferences(owners())
                .endMetadata()
                .withNewSpec()
                .withSelector(own.getSelector())
                .withPorts(own.getPorts())
                .endSpec()
                .build())
        .create();
  }

  private List<OwnerReference> owners() {
    return sides.stream()
        .map(side -> ObjectNames.owner(side).edit().withController(false).build())
        .distinct()
        .toList();
  }

  private Resource<Service> service() {
    return client
        .services()
        .inNamespace(resource.getMetadata().getNamespace())
        .withName(resource.getSpec().serviceName());
  }
}
