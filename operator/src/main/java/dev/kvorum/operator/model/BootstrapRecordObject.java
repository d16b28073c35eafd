package dev.kvorum.operator.model;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.OperatorVersion;
import dev.kvorum.operator.api.Storage.Retention;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SortedMap;
import java.util.UUID;

/**
 * The bootstrap record: creating this ConfigMap forms the cluster. Its data never changes, and like
 * the volumes it outlives the cluster's resource. Its annotations are the operator's journal.
 */
public final class BootstrapRecordObject {

  private static final JsonMapper JSON = new JsonMapper();
  private static final int FORMAT = 1;

  private BootstrapRecordObject() {}

  /**
   * @param address host and peer port
   */
  public record Founder(String node, String address) {}

  /**
   * @param founders by ordinal
   */
  public static ConfigMap of(KVCluster cluster, SortedMap<Integer, Founder> founders) {
    String name = cluster.getMetadata().getName();
    ConfigMapBuilder record =
        new ConfigMapBuilder()
            .withNewMetadata()
            .withName(ObjectNames.record(name))
            .withNamespace(cluster.getMetadata().getNamespace())
            .withLabels(ObjectNames.labels(name))
            .addToAnnotations(PruneProtection.missingFrom(Map.of()))
            .addToAnnotations(ObjectNames.NODES_ANNOTATION, String.valueOf(founders.size()))
            // Nodes may report level 1 in their first seconds, as those of an older cluster do.
            .addToAnnotations(
                ObjectNames.LEVEL_ANNOTATION, String.valueOf(OperatorVersion.OLDEST_LEVEL))
            .endMetadata()
            .withImmutable(true)
            .addToData(ObjectNames.RECORD_KEY, json(cluster, founders));
    if (cluster.getSpec().storage().retain() == Retention.DELETE) {
      record.editMetadata().withOwnerReferences(ObjectNames.owner(cluster)).endMetadata();
    }
    if (ZoneSpreading.isOn(cluster.getSpec())) {
      record.editMetadata().addToAnnotations(ObjectNames.ZONES_ANNOTATION, "true").endMetadata();
    }
    if (cluster.getSpec().restoreFrom() != null) {
      record
          .editMetadata()
          .addToAnnotations(ObjectNames.AWAITS_RESTORE_ANNOTATION, "true")
          .endMetadata();
    }
    return record.build();
  }

  private static String json(KVCluster cluster, SortedMap<Integer, Founder> founders) {
    ObjectNode json = JSON.createObjectNode();
    json.put("format", FORMAT);
    json.put("clusterId", clusterId(cluster, founders).toString());
    var nodes = json.putArray("nodes");
    founders.forEach(
        (ordinal, founder) ->
            nodes
                .addObject()
                .put("ordinal", ordinal)
                .put("id", founder.node())
                .put("address", founder.address()));
    json.put("shards", cluster.getSpec().shards());
    json.put("replicationFactor", cluster.getSpec().replicationFactor());
    json.put("engine", cluster.getSpec().engine().text());
    if (cluster.getSpec().restoreFrom() != null) {
      json.put("awaitedRestore", ObjectNames.initialRestore(cluster.getMetadata().getName()));
    }
    return json.toString();
  }

  /**
   * One resource forms a second cluster after the loss of its quorum. With the id of the first, the
   * second would admit the old disks, and its increments would build on the old backups.
   */
  private static UUID clusterId(KVCluster cluster, SortedMap<Integer, Founder> founders) {
    String origin =
        cluster.getMetadata().getUid() + founders.values().stream().map(Founder::node).toList();
    return UUID.nameUUIDFromBytes(origin.getBytes(StandardCharsets.UTF_8));
  }
}
