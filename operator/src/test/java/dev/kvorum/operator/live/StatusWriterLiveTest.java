package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.operator.api.HasConditions;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVClusterStatus;
import dev.kvorum.operator.api.KVKeyspace;
import dev.kvorum.operator.api.KVRestore;
import dev.kvorum.operator.api.KVRestoreStatus;
import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.reconcile.StatusWriter;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The API server takes any status after any other, and conditions get through a refusal. */
@ExtendWith(K3s.class)
class StatusWriterLiveTest {

  private static final long SEED = Long.getLong("live.seed", 1);
  private static final int STATUSES = 150;
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  @Test
  void randomStatusesOfEachKindAreAccepted(LiveCluster cluster) {
    cluster.create(3);
    String yaml =
        "apiVersion: kvorum.dev/v1alpha1\nkind: %s\nmetadata: {name: kv}\nspec: {cluster: kv}";
    new LiveBackups(cluster).create(yaml.formatted("KVKeyspace"));
    new LiveBackups(cluster).create(yaml.formatted("KVUser"));
    LiveRestore.create(cluster, "kv", "");
    writeRandomStatuses(cluster, KVCluster.class);
    writeRandomStatuses(cluster, KVKeyspace.class);
    writeRandomStatuses(cluster, KVUser.class);
    writeRandomStatuses(cluster, KVRestore.class);
  }

  @Test
  void aRefusedFieldKeepsItsValueAndAllOthersAreWritten(LiveCluster cluster) {
    cluster.create(3);
    var writer = new StatusWriter<>(cluster.client(), KVCluster.class);
    writer.write(cluster.kv().get(), status("True", "nodesReady: 1/1, minStorageSize: 1Gi"));

    String tooLong = "minStorageSize: " + "9".repeat(40) + "Gi";
    writer.write(cluster.kv().get(), status("False", "nodesReady: 0/1, " + tooLong));
    assertEquals("False", cluster.condition("Ready").orElseThrow().getStatus());
    assertEquals("0/1", cluster.kv().get().getStatus().nodesReady());
    assertEquals("1Gi", cluster.kv().get().getStatus().minStorageSize());
    String message = cluster.condition("StatusStale").orElseThrow().getMessage();
    assertTrue(message.contains("out of date: minStorageSize. "), message);

    writer.write(cluster.kv().get(), status("True", "nodesReady: 1/1, minStorageSize: 2Gi"));
    assertEquals("2Gi", cluster.kv().get().getStatus().minStorageSize());
    assertEquals(Optional.empty(), cluster.condition("StatusStale"));
  }

  @Test
  void conditionsGetThroughARefusalThatNamesNoField(LiveCluster cluster) {
    cluster.create(3);
    var writer = new StatusWriter<>(cluster.client(), KVCluster.class);
    writer.write(cluster.kv().get(), status("True", "version: short"));

    ObjectNode tooLarge = Serialization.jsonMapper().valueToTree(status("False", "replicas: 0"));
    tooLarge.put("version", "v".repeat(4 << 20));
    writer.write(
        cluster.kv().get(),
        Serialization.jsonMapper().convertValue(tooLarge, KVClusterStatus.class));
    assertEquals("False", cluster.condition("Ready").orElseThrow().getStatus());
    assertEquals("short", cluster.kv().get().getStatus().version());
    assertTrue(cluster.condition("StatusStale").isPresent());
  }

  /** Otherwise it would get another Job. */
  @Test
  void aRestoreEndsThoughAFieldIsRefused(LiveCluster cluster) {
    LiveRestore restore = LiveRestore.create(cluster, "r", "");
    new StatusWriter<>(cluster.client(), KVRestore.class)
        .writeIfUnchanged(
            restore.resource().get(),
            Serialization.unmarshal(
                "phase: Refused\nconditions: []\nreplace: {clusterId: none, keyspaces: []}",
                KVRestoreStatus.class));
    assertEquals("Refused", restore.status().phase());
    assertEquals("StatusStale", restore.status().conditions().getFirst().getType());
  }

  private static KVClusterStatus status(String ready, String fields) {
    return Serialization.unmarshal(
        "conditions: [{type: Ready, status: '%s'}]\n%s"
            .formatted(ready, fields.replace(", ", "\n")),
        KVClusterStatus.class);
  }

  private static <S extends Record & HasConditions, R extends CustomResource<?, S>>
      void writeRandomStatuses(LiveCluster cluster, Class<R> kind) {
    var client = cluster.client();
    Resource<R> resource = client.resources(kind).inNamespace(cluster.namespace()).withName("kv");
    JSONSchemaProps schema =
        client
            .apiextensions()
            .v1()
            .customResourceDefinitions()
            .withName(CustomResource.getCRDName(kind))
            .require()
            .getSpec()
            .getVersions()
            .getFirst()
            .getSchema()
            .getOpenAPIV3Schema()
            .getProperties()
            .get("status");
    var writer = new StatusWriter<S>(client, kind);
    var random = new SplittableRandom(SEED);
    R stored = resource.get();
    for (int i = 0; i < STATUSES; i++) {
      ObjectNode status = (ObjectNode) randomValue(schema, random);
      status.put("observedGeneration", i).putArray("conditions");
      JsonNode wanted = NODES.objectNode().set("status", status);
      writer.write(stored, Serialization.jsonMapper().convertValue(wanted, kind).getStatus());
      stored = resource.get();
      JsonNode written = Serialization.jsonMapper().valueToTree(stored.getStatus());
      assertEquals(i, written.path("observedGeneration").asInt());
      assertEquals(
          Optional.empty(),
          HasConditions.find(stored.getStatus(), "StatusStale").map(Condition::getMessage),
          "-Dlive.seed=%d: %s".formatted(SEED, status));
    }
  }

  /** An object has all, some or none of its members. Those with rules for their text are absent. */
  private static JsonNode randomValue(JSONSchemaProps schema, SplittableRandom random) {
    return switch (schema.getType()) {
      case "object" -> {
        ObjectNode object = NODES.objectNode();
        int thirds = random.nextInt(4);
        schema
            .getProperties()
            .forEach(
                (name, member) -> {
                  if (random.nextInt(3) < thirds && member.getRequired().isEmpty()) {
                    object.set(name, randomValue(member, random));
                  }
                });
        yield object;
      }
      case "array" -> {
        ArrayNode array = NODES.arrayNode();
        for (int left = random.nextInt(3); left > 0; left--) {
          array.add(randomValue(schema.getItems().getSchema(), random));
        }
        yield array;
      }
      case "integer" -> NODES.numberNode(random.nextInt(3));
      case "boolean" -> NODES.booleanNode(random.nextBoolean());
      default -> NODES.textNode("t".repeat(random.nextInt(3)));
    };
  }
}
