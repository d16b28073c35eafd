package dev.kvorum.operator.reconcile;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.model.PruneProtection;
import dev.kvorum.operator.observe.Observation;
import dev.kvorum.operator.plan.DataOwner;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Sets the owner references of volume claims and bootstrap record. With {@code retain: Delete} the
 * cluster's resource owns them, and the garbage collector deletes them with it, also without an
 * operator; otherwise they have no owner, and stay. Objects that were restored by hand also get
 * their labels, by which users find them and the operator watches them.
 */
final class DataRetention {

  private final KubernetesClient client;

  DataRetention(KubernetesClient client) {
    this.client = client;
  }

  void updateOwners(KVCluster cluster, Observation observation) {
    DataOwner owner = DataOwner.of(DesiredStates.of(cluster), observation.observed());
    if (owner == DataOwner.UNKNOWN) {
      return;
    }
    boolean goes = owner == DataOwner.RESOURCE;
    observation.claims().values().forEach(claim -> updateOwners(cluster, claim, goes));
    observation.record().ifPresent(record -> updateOwners(cluster, record, goes));
  }

  /** Makes the data outlive the resource, without a look at the rest of the spec. */
  void release(KVCluster cluster) {
    var metadata = cluster.getMetadata();
    Stream.<HasMetadata>concat(
            client
                .persistentVolumeClaims()
                .inNamespace(metadata.getNamespace())
                .withLabels(ObjectNames.selector(metadata.getName()))
                .list()
                .getItems()
                .stream(),
            Stream.ofNullable(
                client
                    .configMaps()
                    .inNamespace(metadata.getNamespace())
                    .withName(ObjectNames.record(metadata.getName()))
                    .get()))
        .filter(object -> object.hasOwnerReferenceFor(metadata.getUid()))
        .forEach(object -> updateOwners(cluster, object, false));
  }

  /** For a record that lacks the annotations, as after a restore by hand. */
  void protectFromPruning(ConfigMap record) {
    var missing = PruneProtection.missingFrom(record.getMetadata().getAnnotations());
    if (!missing.isEmpty()) {
      String patch = Serialization.asJson(Map.of("metadata", Map.of("annotations", missing)));
      client.resource(record).patch(PatchContext.of(PatchType.JSON_MERGE), patch);
    }
  }

  private void updateOwners(KVCluster cluster, HasMetadata object, boolean goes) {
    var labels = ObjectNames.selector(cluster.getMetadata().getName());
    boolean found = object.getMetadata().getLabels().entrySet().containsAll(labels.entrySet());
    String uid = cluster.getMetadata().getUid();
    boolean owned = object.hasOwnerReferenceFor(uid);
    if (found && owned == goes) {
      return;
    }
    List<OwnerReference> others =
        object.getMetadata().getOwnerReferences().stream()
            .filter(owner -> !owner.getUid().equals(uid))
            .toList();
    List<OwnerReference> owners = goes ? List.of(ObjectNames.owner(cluster)) : others;
    String patch =
        Serialization.asJson(
            Map.of(
                "metadata",
                Map.of(
                    "resourceVersion",
                    object.getMetadata().getResourceVersion(),
                    "labels",
                    labels,
                    "ownerReferences",
                    owners)));
    client.resource(object).patch(PatchContext.of(PatchType.JSON_MERGE), patch);
  }
}
