package dev.kvorum.operator.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.Samples;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.OperatorVersion;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares all objects of four clusters with golden YAML. {@code -Dtest=ModelTest -Drecord=true}
 * writes it again.
 */
class ModelTest {

  private static final Path RESOURCES = Path.of("src/test/resources/model");

  @Test
  void plainClusterGivesTheCommittedObjects() throws IOException {
    compare("plain");
  }

  @Test
  void clusterWithEverythingGivesTheCommittedObjects() throws IOException {
    compare("full");
  }

  @Test
  void clusterWhoseVolumesChangeHandsGivesTheCommittedObjects() throws IOException {
    compare("chown");
  }

  @Test
  void closedClusterGivesTheCommittedObjects() throws IOException {
    compare("closed");
  }

  /** The API server has written the default image of that release into each resource. */
  @Test
  void podTemplateNamesAreStableAcrossReleases() throws IOException {
    assertEquals("4f994f8536c9", PodTemplateName.of(cluster("full").getSpec()), "or all pods roll");
    assertEquals("a28973ef36c9", name(released("plain", "0.3.0")), "or all pods roll");
    assertEquals("f509cc6ff464", name(released("chown", "0.3.0")), "or all pods roll");
    assertEquals("d058b637a0a0", name(released("closed", "0.3.0")), "or all pods roll");
  }

  /** A webhook may put a sidecar first, and {@code kubectl exec} would then miss {@code kv}. */
  @ParameterizedTest
  @CsvSource({"team, kvnode", "kubectl.kubernetes.io/default-container, proxy"})
  void theNodeIsTheDefaultContainerUnlessTheSpecNamesAnother(String annotation, String expected) {
    KVCluster cluster = Samples.cluster("pod: {annotations: {%s: proxy}}".formatted(annotation));
    assertEquals(
        expected,
        NodePod.of(cluster)
            .getMetadata()
            .getAnnotations()
            .get("kubectl.kubernetes.io/default-container"));
  }

  /** A resource as a release has stored it: with that release's image, unless it names one. */
  private static String released(String name, String version) throws IOException {
    String yaml = Files.readString(RESOURCES.resolve(name + ".yaml"));
    return yaml.contains("\n  image:")
        ? yaml
        : yaml + "  image: docker.io/kvorum/kvnode:" + version + "\n";
  }

  /** Users can choose a pod's labels but not its namespace's name, so that is checked, too. */
  @Test
  void adminPortIsOpenToTheNamedNamespacesAndTheOperatorsAlone() throws IOException {
    String plain = Files.readString(RESOURCES.resolve("plain.yaml"));
    assertEquals(
        List.of("any kvorum-operator", "any true"), administrators(plain + "  admin: {}\n"));
    assertEquals(
        List.of("[home] kvorum-operator", "[monitoring, ops] true"),
        administrators(plain + "  admin: {namespaces: [monitoring, ops]}\n"));
    assertEquals(
        List.of("[home] kvorum-operator"), administrators(plain + "  admin: {namespaces: []}\n"));
  }

  @ParameterizedTest
  @CsvSource({"Enforced, true", "Observe, false"})
  void theTlsAdminPortIsPublishedOnlyWithEnforcedAccess(String mode, boolean isPublished) {
    KVCluster cluster =
        Samples.cluster(
            "tls: {nodes: Required}, access: {mode: %s}, admin: {service: {type: LoadBalancer}}"
                .formatted(mode));

    assertEquals(
        isPublished ? List.of(9443) : List.of(),
        SupportingObjects.admin(cluster).stream()
            .flatMap(service -> service.getSpec().getPorts().stream())
            .map(port -> port.getPort())
            .toList());
    assertEquals(
        isPublished ? List.of(8080, 8443, 9443) : List.of(8080, 8443),
        NetworkPolicies.of(cluster, "home").getSpec().getIngress().getFirst().getPorts().stream()
            .map(port -> port.getPort().getIntVal())
            .toList());
  }

  private static List<String> administrators(String yaml) {
    KVCluster cluster = Serialization.unmarshal(yaml, KVCluster.class);
    return NetworkPolicies.of(cluster, "home").getSpec().getIngress().getLast().getFrom().stream()
        .filter(peer -> peer.getNamespaceSelector() != null)
        .map(
            peer -> {
              var names = peer.getNamespaceSelector().getMatchExpressions();
              return (names.isEmpty() ? "any" : names.getFirst().getValues())
                  + " "
                  + String.join("", peer.getPodSelector().getMatchLabels().values());
            })
        .toList();
  }

  @Test
  void onlyPodSettingsChangeThePodTemplateName() throws IOException {
    String plain = Files.readString(RESOURCES.resolve("plain.yaml"));
    String name = name(plain);
    assertEquals(name, name(plain + "  replicas: 5\n"));
    assertEquals(name, name(plain + "  shards: 8\n"));
    assertEquals(name, name(plain + "  pause: true\n"));
    assertEquals(name, name(plain.replace("size:", "chown: false\n    size:")));
    assertNotEquals(name, name(plain.replace("size:", "chown: true\n    size:")));
    assertNotEquals(name, name(plain + "  image: kvorum/kvnode:2\n"));
    assertNotEquals(name, name(plain + "  config: {sync: never}\n"));
    assertNotEquals(name, name(plain + "  resources: {limits: {memory: 2Gi}}\n"));
  }

  @Test
  void podsThatDoNotCountAreNamedInTheBudget() throws IOException {
    var spec =
        DisruptionBudget.excluding(cluster("plain"), 5, new TreeSet<>(Set.of(3, 4))).getSpec();
    assertEquals(2, spec.getMinAvailable().getIntVal());
    assertNull(spec.getMaxUnavailable());
    var besides = spec.getSelector().getMatchExpressions().getFirst();
    assertEquals("NotIn", besides.getOperator());
    assertEquals(List.of("kv-3", "kv-4"), besides.getValues());
    assertEquals(ObjectNames.selector("kv"), spec.getSelector().getMatchLabels());
  }

  @Test
  void theBootstrapRecordHasTheFormatThatNodesRead() throws IOException {
    var founders = new TreeMap<Integer, BootstrapRecordObject.Founder>();
    founders.put(0, new BootstrapRecordObject.Founder("17446744073709551615", "10.0.0.1:7080"));
    founders.put(1, new BootstrapRecordObject.Founder("7", "10.0.0.2:7080"));
    var record = BootstrapRecordObject.of(cluster("plain"), founders);
    assertEquals(
        "{\"format\":1,\"clusterId\":\"a0a923d6-1574-3349-8fda-e3bf2658848a\",\"nodes\":["
            + "{\"ordinal\":0,\"id\":\"17446744073709551615\",\"address\":\"10.0.0.1:7080\"},"
            + "{\"ordinal\":1,\"id\":\"7\",\"address\":\"10.0.0.2:7080\"}],"
            + "\"shards\":4,\"replicationFactor\":3,\"engine\":\"rocksdb\"}",
        record.getData().get(ObjectNames.RECORD_KEY));
    assertTrue(record.getImmutable());
    assertEquals(
        String.valueOf(OperatorVersion.OLDEST_LEVEL),
        record.getMetadata().getAnnotations().get(ObjectNames.LEVEL_ANNOTATION));
    assertTrue(record.getMetadata().getOwnerReferences().isEmpty());
    assertEquals(
        1,
        BootstrapRecordObject.of(cluster("full"), founders)
            .getMetadata()
            .getOwnerReferences()
            .size());
  }

  private static String name(String yaml) {
    return PodTemplateName.of(Serialization.unmarshal(yaml, KVCluster.class).getSpec());
  }

  private static void compare(String name) throws IOException {
    String made =
        objects(cluster(name)).stream().map(Serialization::asYaml).collect(Collectors.joining());
    Path golden = RESOURCES.resolve(name + "-objects.yaml");
    if (Boolean.getBoolean("record")) {
      Files.writeString(golden, made);
    }
    assertEquals(Files.readString(golden), made, "-Drecord=true writes it again");
  }

  private static List<HasMetadata> objects(KVCluster cluster) {
    List<HasMetadata> objects = new ArrayList<>(SupportingObjects.needed(cluster));
    objects.add(SupportingObjects.clients(cluster));
    objects.add(NetworkPolicies.of(cluster, "kvorum-system"));
    objects.add(NodeStatefulSet.of(cluster, 3, new Quantity(cluster.getSpec().storage().size())));
    objects.add(DisruptionBudget.of(cluster, 1));
    ClusterIngress.of(cluster).ifPresent(objects::add);
    GatewayRoute.of(cluster).ifPresent(objects::add);
    PodMonitoring.of(cluster).ifPresent(objects::add);
    return objects;
  }

  /** Has a fixed image, so that the golden files don't change with the version. */
  private static KVCluster cluster(String name) throws IOException {
    return Serialization.unmarshal(released(name, "0.2.0"), KVCluster.class);
  }
}
