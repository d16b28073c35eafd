package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The CRD at a real API server: validation, defaults, the scale subresource and columns. */
@ExtendWith(K3s.class)
class CrdLiveTest {

  private static final String SIZE = "storage: {size: 1Gi}";

  static Stream<Arguments> wrongSpecs() {
    return Stream.of(
        Arguments.of("replicas: 0, replicationFactor: 1, " + SIZE, "replicas must be 1 to 99"),
        Arguments.of("replicas: 100, " + SIZE, "replicas must be 1 to 99"),
        Arguments.of("shards: 0, " + SIZE, "shards must be 1 to 256"),
        Arguments.of("shards: 257, " + SIZE, "shards must be 1 to 256"),
        Arguments.of("replicationFactor: 2, " + SIZE, "replicationFactor must be odd"),
        Arguments.of(
            "replicas: 3, replicationFactor: 5, " + SIZE,
            "replicationFactor must not be over replicas"),
        Arguments.of("engine: oracle, " + SIZE, "Unsupported value: \"oracle\""),
        Arguments.of("storage: {size: many}", "storage.size must be a quantity, as 10Gi"),
        Arguments.of("storage: {class: fast}", "spec.storage.size: Required value"),
        Arguments.of("replicas: 3", "spec.storage: Required value"),
        Arguments.of("ingress: {path: kv}, " + SIZE, "ingress.path must begin with /"),
        Arguments.of(
            "ingress: {host: KV.example.com}, " + SIZE,
            "ingress.host must be a name of lower-case"),
        Arguments.of("ingress: {host: 'http://kv'}, " + SIZE, "ingress.host must be a name"),
        Arguments.of("ingress: {host: 10.0.0.1}, " + SIZE, "ingress.host must be a name"),
        Arguments.of(
            "httpRoute: {hostnames: [kv.example.com, kv_1]}, " + SIZE,
            "httpRoute.hostnames must be names of lower-case"),
        Arguments.of("metrics: {interval: '30'}, " + SIZE, "metrics.interval must be a duration"),
        Arguments.of("metrics: {interval: ''}, " + SIZE, "metrics.interval must be a duration"),
        Arguments.of(
            "resources: {requests: {memory: 2Gi}}, " + SIZE,
            "resources.requests.memory must not be over resources.limits.memory, which is 1Gi"),
        Arguments.of(
            "resources: {requests: {memory: 3000000000}, limits: {memory: 2Gi}}, " + SIZE,
            "resources.requests.memory must not be over"),
        Arguments.of(
            "resources: {requests: {cpu: 2}, limits: {cpu: 1500m}}, " + SIZE,
            "resources.requests.cpu must not be over"),
        Arguments.of(
            "resources: {limits: {memory: 128Mi}}, " + SIZE,
            "resources.limits.memory must be at least 256Mi"),
        Arguments.of("storage: {size: '0'}", "storage.size must be above 0"),
        Arguments.of("config: {data: /else}, " + SIZE, "config may set sync, sync-interval"),
        Arguments.of("config: {sync: sometimes}, " + SIZE, "config.sync must be always"),
        Arguments.of("config: {dead-after: '60'}, " + SIZE, "dead-after must be durations"),
        Arguments.of("config: {dead-after: 0s}, " + SIZE, "dead-after must be durations"),
        Arguments.of("config: {request-timeout: 25h}, " + SIZE, "must be durations above zero"),
        Arguments.of(
            "config: {finish-upgrade-after: 30s}, " + SIZE, "finish-upgrade-after must be"),
        Arguments.of("config: {tracing-ratio: '2'}, " + SIZE, "a number from 0 to 1"),
        Arguments.of("config: {tracing-endpoint: 'collector:4318'}, " + SIZE, "URL of a collector"),
        Arguments.of("config: {warm-up: 21s}, " + SIZE, "config.warm-up must be auto, off"),
        Arguments.of("config: {background-rate: 50MB}, " + SIZE, "auto or a size in Mi or Gi"),
        Arguments.of("config: {outage-limit: 366d}, " + SIZE, "as 6h or 45d"),
        Arguments.of("config: {outage-limit: 30s}, " + SIZE, "as 6h or 45d"),
        Arguments.of("config: {compare-interval: 1s}, " + SIZE, "must be off, or a duration"),
        Arguments.of(
            "image: 'kvorum/kvnode:0.7.0', config: {upgrade-without: '1'}, " + SIZE,
            "from 0.8.0 on"),
        Arguments.of("config: {upgrade-without: kv-1}, " + SIZE, "ordinals with commas"),
        Arguments.of("config: {block-cache: 64MB}, " + SIZE, "write-buffers must be sizes"));
  }

  @ParameterizedTest
  @MethodSource("wrongSpecs")
  void wrongSpecIsRefusedAtOnceInASentence(String spec, String reason, K3s.Server server) {
    String namespace = server.namespace();
    var refused =
        assertThrows(
            KubernetesClientException.class, () -> create(server.client(), namespace, spec));
    assertEquals(422, refused.getCode());
    assertTrue(refused.getMessage().contains(reason), refused.getMessage());
  }

  @ParameterizedTest
  @ValueSource(strings = {"resources: %s", "backup: {target: {claimName: b}, resources: %s}"})
  void wrongQuantityIsRefusedInOneSentenceThatNamesItsField(String spec, K3s.Server server) {
    String wrong = spec.formatted("{limits: {memory: 2GB}}") + ", " + SIZE;
    var refused =
        assertThrows(
            KubernetesClientException.class,
            () -> create(server.client(), server.namespace(), wrong));

    var causes = refused.getStatus().getDetails().getCauses();
    assertEquals(1, causes.size(), refused::getMessage);
    assertTrue(causes.getFirst().getField().endsWith("limits[memory]"), refused::getMessage);
    assertTrue(causes.getFirst().getMessage().contains("must be a quantity"), refused::getMessage);
  }

  static Stream<String> rightSpecs() {
    return Stream.of(
        "resources: {limits: {cpu: '.5', memory: '1.073741824e+09', example.com/gpu: 1}}",
        "backup: {target: {claimName: b}, keep: 2147483647, resources: {requests: {cpu: 0}}}",
        "ingress: {host: kv.example.com}",
        "ingress: {host: '*.example.com'}",
        "ingress: {host: kv-1}",
        "httpRoute: {enabled: true, gateway: public, hostnames: [kv.example, '*.example']}",
        "ingress: {host: ''}",
        "metrics: {interval: 1m30s}",
        "metrics: {interval: 1.5s}",
        "config: {finish-upgrade-after: 720h0m0s, dead-after: 1h30m, request-timeout: 1.5s}",
        "resources: {requests: {memory: 2Gi}, limits: {memory: 2Gi}}",
        "resources: {requests: {cpu: 2, memory: 268435456}, limits: {cpu: '2', memory: 256Mi}}",
        "config: {sync: interval, sync-interval: 50ms, dead-after: 24h, block-cache: 64Mi}",
        "config: {tracing-endpoint: 'http://collector.tracing:4318', tracing-ratio: '0.01'}",
        "config: {outage-limit: 365d}",
        "config: {outage-limit: 6h0m0s}",
        "config: {slow-request: 100ms, compare-interval: 'off', warm-up: 10s}",
        "config: {finish-upgrade-after: 168h, sweep-interval: 10m, background-rate: 50Mi}");
  }

  @ParameterizedTest
  @MethodSource("rightSpecs")
  void specThatCanBeCarriedOutIsTaken(String spec, K3s.Server server) {
    create(server.client(), server.namespace(), spec + ", " + SIZE);
  }

  static Stream<String> wrongNames() {
    return Stream.of("1st", "a.b", "a".repeat(53));
  }

  @ParameterizedTest
  @MethodSource("wrongNames")
  void nameThatPodsAndServicesCantHaveIsRefused(String name, K3s.Server server) {
    var refused =
        assertThrows(
            KubernetesClientException.class,
            () -> server.client().resource(named(name, server.namespace())).create());
    assertEquals(422, refused.getCode());
    assertTrue(
        refused.getMessage().contains("metadata.name must be of at most 52 lower-case letters"),
        refused.getMessage());
  }

  @Test
  void nameOfFiftyTwoLettersIsTaken(K3s.Server server) {
    server.client().resource(named("a".repeat(52), server.namespace())).create();
  }

  static Stream<Arguments> wrongChanges() {
    return Stream.of(
        Arguments.of("engine: lmdb, storage: {size: 2Gi}", "engine can't be changed"),
        Arguments.of("storage: {size: 1Gi}", "storage.size can't shrink: volumes only grow"),
        Arguments.of("storage: {size: 2Gi, class: fast}", "storage.class can't be changed"),
        Arguments.of(
            "replicas: 2, storage: {size: 2Gi}", "replicationFactor must not be over replicas"));
  }

  @ParameterizedTest
  @MethodSource("wrongChanges")
  void changeThatCantBeCarriedOutIsRefusedAndTheSpecStays(
      String spec, String reason, K3s.Server server) {
    KubernetesClient client = server.client();
    String namespace = server.namespace();
    create(client, namespace, "storage: {size: 2Gi}");
    var before = get(client, namespace);
    GenericKubernetesResource changed = resource(namespace, spec);
    var refused =
        assertThrows(
            KubernetesClientException.class,
            () -> client.resource(changed).unlock().update(),
            "update");
    assertEquals(422, refused.getCode());
    assertTrue(refused.getMessage().contains(reason), refused.getMessage());
    assertEquals(
        before.getMetadata().getResourceVersion(),
        get(client, namespace).getMetadata().getResourceVersion());
  }

  @Test
  void volumesMayGrowWhateverUnitTheyAreGivenIn(K3s.Server server) {
    KubernetesClient client = server.client();
    String namespace = server.namespace();
    create(client, namespace, "storage: {size: 2Gi}");
    client.resource(resource(namespace, "storage: {size: 2048Mi}")).update();
    client.resource(resource(namespace, "storage: {size: 3Gi}")).update();
    assertEquals("3Gi", spec(get(client, namespace)).at("/storage/size").asText());
  }

  @Test
  void omittedFieldsGetTheirDefaults(K3s.Server server) {
    String namespace = server.namespace();
    create(server.client(), namespace, SIZE + ", ingress: {host: kv.example.com}");
    JsonNode spec = spec(get(server.client(), namespace));
    assertEquals(3, spec.path("replicas").asInt());
    assertEquals(4, spec.path("shards").asInt());
    assertEquals(3, spec.path("replicationFactor").asInt());
    assertEquals("rocksdb", spec.path("engine").asText());
    assertEquals("Retain", spec.at("/storage/retain").asText());
    assertEquals("/", spec.at("/ingress/path").asText());
    assertEquals(false, spec.at("/ingress/enabled").asBoolean(true));
    assertEquals(false, spec.path("pause").asBoolean(true));
    assertTrue(spec.path("image").asText().startsWith("docker.io/kvorum/kvnode:"));
  }

  @Test
  void isScaledAsADeploymentIs(K3s.Server server) {
    KubernetesClient client = server.client();
    String namespace = server.namespace();
    create(client, namespace, SIZE);
    String scale = path(namespace) + "/kv/scale";
    JsonNode before = Serialization.unmarshal(client.raw(scale), JsonNode.class);
    assertEquals(3, before.at("/spec/replicas").asInt());
    var resource = client.genericKubernetesResources("kvorum.dev/v1alpha1", "KVCluster");
    resource.inNamespace(namespace).withName("kv").scale(5);
    assertEquals(5, spec(get(client, namespace)).path("replicas").asInt());
    var refused =
        assertThrows(
            KubernetesClientException.class,
            () -> resource.inNamespace(namespace).withName("kv").scale(2));
    assertTrue(refused.getMessage().contains("must not be over replicas"), refused.getMessage());
  }

  @Test
  void listHasItsColumnsInOrder(K3s.Server server) {
    String namespace = server.namespace();
    create(server.client(), namespace, SIZE);
    JsonNode table = TableRequests.of(server, path(namespace));
    List<String> columns =
        StreamSupport.stream(table.path("columnDefinitions").spliterator(), false)
            .map(column -> column.path("name").asText())
            .toList();
    assertEquals(
        List.of(
            "Name",
            "Ready",
            "Nodes",
            "Shards",
            "Leader spread",
            "Survives",
            "Version",
            "Backup",
            "Restore point",
            "Age"),
        columns);
    assertEquals("kv", table.at("/rows/0/cells/0").asText());
  }

  @Test
  void isFoundByItsShortName(K3s.Server server) {
    JsonNode resources =
        Serialization.unmarshal(server.client().raw("/apis/kvorum.dev/v1alpha1"), JsonNode.class);
    JsonNode kv =
        StreamSupport.stream(resources.path("resources").spliterator(), false)
            .filter(each -> each.path("name").asText().equals("kvclusters"))
            .findFirst()
            .orElse(null);
    assertNotNull(kv, resources::toString);
    assertEquals("kv", kv.at("/shortNames/0").asText());
    assertTrue(kv.path("namespaced").asBoolean());
  }

  /** Kubernetes aggregates the rules into its own roles with a short delay. */
  @Test
  void theEditRoleManagesClustersAndTheViewRoleOnlyReadsThem(K3s.Server server) {
    String namespace = server.namespace();
    try (KubernetesClient editor = server.as("edit", namespace);
        KubernetesClient viewer = server.as("view", namespace)) {
      Eventually.that(
          "edit has the rules",
          () -> K3s.may(editor, "create", namespace),
          () -> server.client().rbac().clusterRoles().withName("edit").get());
      Eventually.that(
          "view has the rules",
          () -> K3s.may(viewer, "get", namespace),
          () -> server.client().rbac().clusterRoles().withName("view").get());
      create(editor, namespace, SIZE);
      editor
          .genericKubernetesResources("kvorum.dev/v1alpha1", "KVCluster")
          .inNamespace(namespace)
          .withName("kv")
          .scale(5);
      assertEquals(5, spec(get(viewer, namespace)).path("replicas").asInt());
      assertFalse(K3s.may(viewer, "create", namespace));
    }
  }

  private static void create(KubernetesClient client, String namespace, String spec) {
    client.resource(resource(namespace, spec)).create();
  }

  private static GenericKubernetesResource resource(String namespace, String spec) {
    return Serialization.unmarshal(
        """
        apiVersion: kvorum.dev/v1alpha1
        kind: KVCluster
        metadata: {name: kv, namespace: %s}
        spec: {%s}
        """
            .formatted(namespace, spec),
        GenericKubernetesResource.class);
  }

  private static GenericKubernetesResource named(String name, String namespace) {
    GenericKubernetesResource resource = resource(namespace, SIZE);
    resource.getMetadata().setName(name);
    return resource;
  }

  private static GenericKubernetesResource get(KubernetesClient client, String namespace) {
    return client
        .genericKubernetesResources("kvorum.dev/v1alpha1", "KVCluster")
        .inNamespace(namespace)
        .withName("kv")
        .get();
  }

  private static JsonNode spec(GenericKubernetesResource resource) {
    return Serialization.jsonMapper().valueToTree(resource.get("spec"));
  }

  private static String path(String namespace) {
    return "/apis/kvorum.dev/v1alpha1/namespaces/" + namespace + "/kvclusters";
  }
}
