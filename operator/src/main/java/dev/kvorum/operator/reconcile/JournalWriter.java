package dev.kvorum.operator.reconcile;

import dev.kvorum.operator.model.ObjectNames;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.Collections;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Writes the journal: annotations of the bootstrap record. A write is for the version that was
 * observed; if the record has changed meanwhile, it fails, and the step is planned again.
 */
final class JournalWriter {

  private final KubernetesClient client;

  JournalWriter(KubernetesClient client) {
    this.client = client;
  }

  void nodes(ConfigMap record, int nodes) {
    annotate(record, ObjectNames.NODES_ANNOTATION, String.valueOf(nodes));
  }

  void draining(ConfigMap record, OptionalInt ordinal) {
    annotate(
        record,
        ObjectNames.DRAINING_ANNOTATION,
        ordinal.isPresent() ? String.valueOf(ordinal.getAsInt()) : null);
  }

  /** A step may have changed the record since it was observed, so only its uid must be the same. */
  void level(ConfigMap record, int level) {
    var note = Map.of(ObjectNames.LEVEL_ANNOTATION, String.valueOf(level));
    if (!record.getMetadata().getAnnotations().entrySet().containsAll(note.entrySet())) {
      patch(record, Map.of("uid", record.getMetadata().getUid(), "annotations", note));
    }
  }

  void initialBackup(ConfigMap record, String id, String source) {
    annotate(
        record, Map.of(ObjectNames.BACKUP_ANNOTATION, id, ObjectNames.SOURCE_ANNOTATION, source));
  }

  void restored(ConfigMap record) {
    annotate(record, ObjectNames.AWAITS_RESTORE_ANNOTATION, null);
  }

  /**
   * @param value null removes the annotation
   */
  private void annotate(ConfigMap record, String name, @Nullable String value) {
    annotate(record, Collections.singletonMap(name, value));
  }

  private void annotate(ConfigMap record, Map<String, String> annotations) {
    String version = record.getMetadata().getResourceVersion();
    patch(record, Map.of("resourceVersion", version, "annotations", annotations));
  }

  private void patch(ConfigMap record, Map<String, Object> changes) {
    var metadata = record.getMetadata();
    String patch = Serialization.asJson(Map.of("metadata", changes));
    client
        .configMaps()
        .inNamespace(metadata.getNamespace())
        .withName(metadata.getName())
        .patch(PatchContext.of(PatchType.JSON_MERGE), patch);
  }
}
