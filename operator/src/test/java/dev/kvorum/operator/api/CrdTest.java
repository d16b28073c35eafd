package dev.kvorum.operator.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.crdv2.generator.CRDGenerator;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The CRD is generated from the Java classes and committed. {@code -Dtest=CrdTest -Drecord=true}
 * writes it again.
 */
class CrdTest {

  @Test
  void committedCrdsMatchTheClasses() throws IOException {
    check("crd.yaml", crd());
    check("keyspace-crd.yaml", crd(KVKeyspace.class, KVKeyspaceSpec.class, KVKeyspaceStatus.class));
    check("user-crd.yaml", crd(KVUser.class, KVUserSpec.class, KVUserStatus.class));
    check("restore-crd.yaml", crd(KVRestore.class, KVRestoreSpec.class, KVRestoreStatus.class));
    check("standby-crd.yaml", crd(KVStandby.class, KVStandbySpec.class, KVStandbyStatus.class));
  }

  private static void check(String file, CustomResourceDefinition crd) throws IOException {
    // Fabric8 writes each bound as a double, in a form that some readers of YAML take for text.
    String made =
        Pattern.compile("(?<=imum: )[-0-9.E]+")
            .matcher(Serialization.asYaml(crd))
            .replaceAll(
                bound -> new BigDecimal(bound.group()).stripTrailingZeros().toPlainString());
    for (String prefix : List.of("../manifests/00-", "../helm/kvorum/files/")) {
      Path committed = Path.of(prefix + file);
      if (Boolean.getBoolean("record")) {
        Files.createDirectories(committed.getParent());
        Files.writeString(committed, made);
      }
      assertEquals(
          made, Files.readString(committed), committed + ": -Drecord=true writes it again");
    }
  }

  /** During an upgrade the previous operator reads resources of the new CRD. */
  @Test
  void unknownFieldsFromALaterVersionAreIgnored() {
    KVCluster cluster =
        Serialization.unmarshal(
            """
            apiVersion: kvorum.dev/v1alpha1
            kind: KVCluster
            metadata: {name: kv}
            spec:
              later: {more: 1}
              storage: {size: 1Gi, later: 1}
              ingress: {enabled: true, later: 1}
              httpRoute: {enabled: true, later: 1}
              resources: {limits: {memory: 1Gi}, later: 1}
              topologySpread: {required: true, later: 1}
              metrics: {podMonitor: true, later: 1}
              pod: {labels: {a: b}, later: 1}
            status:
              later: [1]
              shardCount: 4
              nodes: [{name: kv-0, later: 1}]
              shards: [{id: "1", later: 1}]
              operation: {phase: Idle, later: 1, receipt: {requests: 1, later: 1}}
            """,
            KVCluster.class);
    assertEquals("1Gi", cluster.getSpec().storage().size());
    assertEquals(4, cluster.getStatus().shardCount());
  }

  @Test
  void crdHasWhatKubectlScaleAndExplainNeed() throws IOException {
    JsonNode version = Serialization.jsonMapper().valueToTree(crd()).at("/spec/versions/0");
    assertEquals(".spec.replicas", version.at("/subresources/scale/specReplicasPath").asText());
    assertEquals(".status.replicas", version.at("/subresources/scale/statusReplicasPath").asText());
    assertEquals(".status.selector", version.at("/subresources/scale/labelSelectorPath").asText());
    JsonNode schema = version.at("/schema/openAPIV3Schema");
    assertEquals("spec", schema.at("/required/0").asText());
    assertEquals(3, schema.at("/properties/spec/properties/replicas/default").asInt());
    assertEquals(
        "int64", schema.at("/properties/status/properties/observedGeneration/format").asText());
    for (JsonNode rule : schema.at("/properties/spec/x-kubernetes-validations")) {
      assertTrue(rule.path("message").asText().length() > 20, rule::toString);
    }
  }

  /** Helm 4 and Flux use kstatus, which takes a resource without a status for finished. */
  @ParameterizedTest
  @ValueSource(strings = {"crd", "keyspace-crd", "user-crd", "restore-crd", "standby-crd"})
  void aNewResourceHasAStatusOfAnotherGeneration(String file) throws IOException {
    JsonNode status =
        Serialization.yamlMapper()
            .readTree(Files.readString(Path.of("../helm/kvorum/files/" + file + ".yaml")))
            .at("/spec/versions/0/schema/openAPIV3Schema/properties/status/default");
    assertEquals(-1, status.path("observedGeneration").asInt());
  }

  private static CustomResourceDefinition crd() throws IOException {
    return crd(KVCluster.class, KVClusterSpec.class, KVClusterStatus.class);
  }

  /** The generator's CRD, with additions that it has no annotations for. */
  private static CustomResourceDefinition crd(
      Class<? extends CustomResource<?, ?>> type, Class<?> spec, Class<?> status)
      throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new CRDGenerator()
        .customResourceClasses(type)
        .forCRDVersions("v1")
        .withOutput(
            new CRDGenerator.AbstractCRDOutput<OutputStream>() {
              @Override
              protected OutputStream createStreamFor(String crdName) {
                return out;
              }
            })
        .generate();
    ObjectNode tree =
        (ObjectNode) Serialization.yamlMapper().readTree(out.toString(StandardCharsets.UTF_8));
    for (JsonNode version : tree.at("/spec/versions")) {
      ObjectNode schema = (ObjectNode) version.at("/schema/openAPIV3Schema");
      schema.putArray("required").add("spec");
      SchemaLimits.addToSpec(schema.at("/properties/spec"), spec);
      SchemaLimits.addToStatus(schema.at("/properties/status"), status);
      orderColumns((ObjectNode) version, type);
      ObjectNode unobserved = ((ObjectNode) schema.at("/properties/status")).putObject("default");
      unobserved.put("observedGeneration", -1);
      if (type == KVRestore.class || type == KVStandby.class) {
        unobserved.put("phase", "Waiting");
      }
      unobserved.putArray("conditions");
    }
    return Serialization.jsonMapper().treeToValue(tree, CustomResourceDefinition.class);
  }

  /** The generator sorts them by path; {@code kubectl get} shows them in this order. */
  private static void orderColumns(ObjectNode version, Class<?> type) {
    ArrayNode columns = (ArrayNode) version.path("additionalPrinterColumns");
    List<JsonNode> ordered = new ArrayList<>();
    for (var column : type.getAnnotationsByType(AdditionalPrinterColumn.class)) {
      columns.forEach(
          each -> {
            if (each.path("name").asText().equals(column.name())) {
              ordered.add(each);
            }
          });
    }
    columns.removeAll().addAll(ordered);
  }
}
