package dev.kvorum.operator.reconcile;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.NodeSecurity;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.observe.Observation;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Keeps {@code commonLabels} and {@code commonAnnotations} on the objects that the operator doesn't
 * apply as a whole: volume claims, bootstrap record and certificates. It has a field manager of its
 * own, so the API server removes the keys that leave the spec. Keys that somebody else has set,
 * such as the operator's own, stay as they are.
 */
final class CommonMetadata {

  private static final JsonMapper JSON = new JsonMapper();
  private static final String FIELD_MANAGER = ObjectNames.OPERATOR + "-metadata";

  private final KubernetesClient client;

  CommonMetadata(KubernetesClient client) {
    this.client = client;
  }

  void reconcile(KVCluster cluster, Observation observation) {
    observation.claims().values().forEach(claim -> update(cluster, claim));
    if (!isUnused(cluster, observation)) {
      certificates(cluster).forEach(object -> update(cluster, object));
    }
    observation.record().ifPresent(record -> update(cluster, record));
  }

  /** Saves reading the certificates. The record is the last object to lose its keys. */
  private static boolean isUnused(KVCluster cluster, Observation observation) {
    return cluster.getSpec().commonLabels().isEmpty()
        && cluster.getSpec().commonAnnotations().isEmpty()
        && observation
            .record()
            .map(HasMetadata::getMetadata)
            .filter(record -> managed(record, "labels").isEmpty())
            .filter(record -> managed(record, "annotations").isEmpty())
            .isPresent();
  }

  /** A Secret that {@code tls.secretName} names is the user's. */
  private Stream<HasMetadata> certificates(KVCluster cluster) {
    if (!NodeSecurity.usesTls(cluster.getSpec())) {
      return Stream.empty();
    }
    String name = cluster.getMetadata().getName();
    String namespace = cluster.getMetadata().getNamespace();
    List<Resource<? extends HasMetadata>> objects = new ArrayList<>();
    objects.add(client.configMaps().inNamespace(namespace).withName(ObjectNames.trust(name)));
    if (cluster.getSpec().tls().secretName() == null) {
      objects.add(client.secrets().inNamespace(namespace).withName(ObjectNames.caSecret(name)));
      objects.add(client.secrets().inNamespace(namespace).withName(ObjectNames.tlsSecret(name)));
    }
    return objects.stream()
        .<HasMetadata>map(Resource::get)
        .filter(Objects::nonNull)
        .filter(object -> Ownership.belongsTo(cluster, object));
  }

  private void update(KVCluster cluster, HasMetadata object) {
    ObjectMeta there = object.getMetadata();
    var labels = new Keys(there.getLabels(), managed(there, "labels"));
    var annotations = new Keys(there.getAnnotations(), managed(there, "annotations"));
    ObjectMeta wanted =
        new ObjectMetaBuilder()
            .withName(there.getName())
            .withResourceVersion(there.getResourceVersion())
            .withUid(there.getUid()) // otherwise a deleted object would be created again
            .withLabels(labels.settable(cluster.getSpec().commonLabels()))
            .withAnnotations(annotations.settable(cluster.getSpec().commonAnnotations()))
            .build();
    if (!wanted.getLabels().equals(labels.own())
        || !wanted.getAnnotations().equals(annotations.own())) {
      apply(object, wanted);
    }
  }

  private void apply(HasMetadata object, ObjectMeta metadata) {
    PatchContext context = PatchContext.of(PatchType.SERVER_SIDE_APPLY);
    context.setFieldManager(FIELD_MANAGER);
    var patch =
        Map.of(
            "apiVersion", object.getApiVersion(), "kind", object.getKind(), "metadata", metadata);
    try {
      client.resource(object).patch(context, Serialization.asJson(patch));
    } catch (KubernetesClientException e) {
      if (!ApiErrors.isConflict(e)) { // after a conflict the next reconciliation reads it again
        throw e;
      }
    }
  }

  /** The API server's list of the labels or annotations that this class has set. */
  private static JsonNode managed(ObjectMeta metadata, String field) {
    return metadata.getManagedFields().stream()
        .filter(entry -> FIELD_MANAGER.equals(entry.getManager()))
        .findFirst()
        .map(entry -> JSON.<JsonNode>valueToTree(entry.getFieldsV1()).at("/f:metadata/f:" + field))
        .orElse(JSON.missingNode());
  }

  /** An object's labels or annotations. */
  private record Keys(Map<String, String> all, JsonNode managed) {

    Map<String, String> own() {
      Map<String, String> own = new HashMap<>(all);
      own.keySet().removeIf(this::isForeign);
      return own;
    }

    Map<String, String> settable(Map<String, String> wanted) {
      Map<String, String> settable = new HashMap<>(wanted);
      settable.keySet().removeIf(this::isForeign);
      return settable;
    }

    private boolean isForeign(String key) {
      return all.containsKey(key) && !managed.has("f:" + key);
    }
  }
}
