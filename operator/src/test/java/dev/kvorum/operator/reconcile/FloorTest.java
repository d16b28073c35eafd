package dev.kvorum.operator.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.operator.FakeAdminPort;
import dev.kvorum.operator.ManualPage;
import dev.kvorum.operator.Samples;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.OperatorVersion;
import dev.kvorum.operator.live.MockedStatus;
import dev.kvorum.operator.model.BootstrapRecordObject;
import dev.kvorum.operator.model.NodeStatefulSet;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.observe.ClusterNodes;
import dev.kvorum.operator.observe.ExpansionRefusals;
import dev.kvorum.operator.observe.NodeAdminClient;
import dev.kvorum.operator.observe.Observer;
import dev.kvorum.operator.plan.ObservedState.Floor;
import dev.kvorum.operator.plan.ObservedState.Standing;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One fake node of some release and level, and a mock of the API server. */
@EnableKubernetesMockClient(https = false, crud = true)
class FloorTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  KubernetesMockServer api;
  KubernetesClient client;
  private FakeAdminPort node;
  private NodeAdminClient admin;
  private KVCluster cluster;
  private ConfigMap record;
  private final List<String> changesOfNode = new CopyOnWriteArrayList<>();

  @AfterEach
  void stopNode() {
    Optional.ofNullable(node).ifPresent(FakeAdminPort::close);
  }

  @Test
  void theFloorIsThatOfTheNodes() throws IOException {
    String nodes =
        Files.readString(
            ManualPage.ROOT.resolve(
                "kvnode/core/src/main/java/dev/kvorum/kvnode/log/FeatureLevel.java"));
    assertTrue(nodes.contains(" OLDEST = " + OperatorVersion.OLDEST_LEVEL + ";"));
    String changelog = Files.readString(ManualPage.ROOT.resolve("CHANGELOG.md"));
    String release = changelog.split("## " + OperatorVersion.OLDEST_RELEASE + "\n\n", 2)[1];
    assertTrue(
        release
            .lines()
            .findFirst()
            .orElseThrow()
            .contains("feature level " + OperatorVersion.OLDEST_LEVEL));
  }

  /** Without a version the node doesn't answer, and without a level it lacks that path. */
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # tag, version, level, noted level
          0.6.0, 0.6.0, 6,  , BELOW
          0.1.0, 0.1.0,  ,  , BELOW
          0.7.0, 0.7.0, 6,  , BELOW
          0.7.0, 0.7.0, 1,  , BELOW
          0.7.0, 0.7.0, 7,  , REACHED
          0.7.0, 0.7.0, 7, 6, REACHED
          0.7.0, 0.7.0, 1, 7, REACHED
          0.6.0, 0.6.0, 6, 7, BELOW
          0.8.0, 0.8.0, 6, 6, BELOW
          0.7.0,      ,  , 7, REACHED
          0.7.0,      ,  , 6, WAS_BELOW
          0.7.0,      ,  ,  , UNKNOWN
          other,      ,  ,  , UNKNOWN
          """)
  void theLevelComesFromANodeAndFromTheRecord(
      String tag, String version, Integer level, String noted, Standing expected)
      throws IOException {
    run(tag, version, level, noted, "");
    assertEquals(expected, floor().standing());
  }

  @Test
  void silentNodesOfThisReleaseAreNotHeld() throws IOException {
    run(OperatorVersion.NUMBER, null, null, null, "");
    assertEquals(Standing.REACHED, floor().standing());
  }

  @ParameterizedTest
  @CsvSource({
    "kv:mine, 0.6.0",
    "kv:0.7.0@sha256:00, 0.7.0",
    "kv:0.10.0,",
    "host:5000/kv,",
    "kv:other,"
  })
  void anImageIsOldByItsNodesOrByItsTag(String image, String release) throws IOException {
    run("mine", "0.6.0", 6, null, "image: '%s'".formatted(image));
    assertEquals(Optional.ofNullable(release), floor().olderImage());
  }

  @Test
  void onlyTheLevelTheBudgetAndTheStatusOfAnOlderClusterAreWritten() throws Exception {
    run(
        "0.7.0",
        "0.7.0",
        6,
        null,
        "replicas: 5, leaderZones: [a], ingress: {enabled: true}, backup: {target: {url: 's3://b'}}");
    var status = new MockedStatus<>(api, cluster);
    changesOfKubernetes();
    new ClusterReconciler(client, admin, "operator", new OperatorMetrics())
        .reconcile(cluster, null);

    assertEquals(
        List.of("configmaps/kv-bootstrap", "kv/status", "poddisruptionbudgets/kv"),
        changesOfKubernetes());
    assertEquals(List.of(), changesOfNode);
    assertEquals(
        "6",
        client
            .resource(record)
            .get()
            .getMetadata()
            .getAnnotations()
            .get(ObjectNames.LEVEL_ANNOTATION));
    cluster.setStatus(status.take().orElseThrow());
    assertEquals("BelowFloor", cluster.getStatus().operation().step());
    // Keyspaces, users and restores reach the nodes in this way.
    assertThrows(
        IOException.class,
        () -> new ClusterNodes(client, admin).ask(cluster, AdminRoutes.STATUS.of()));
  }

  private Floor floor() {
    return new Observer(client, admin, new ExpansionRefusals(() -> 0))
        .observe(cluster)
        .observed()
        .floor();
  }

  /** Creates a cluster whose pod has the image {@code kv:TAG}, and whose spec has changed since. */
  private void run(String tag, String version, Integer level, String noted, String spec)
      throws IOException {
    cluster = client.resource(Samples.cluster(spec)).create();
    KVCluster before = Samples.cluster("image: 'kv:%s'".formatted(tag));
    before.setMetadata(cluster.getMetadata());
    client.resource(NodeStatefulSet.of(before, 1, new Quantity("1Gi"))).create();
    client.resource(Samples.runningPod(before, "127.0.0.1")).create();
    record =
        BootstrapRecordObject.of(
            before, new TreeMap<>(Map.of(0, new BootstrapRecordObject.Founder("1", "a:1"))));
    record.getMetadata().getAnnotations().compute(ObjectNames.LEVEL_ANNOTATION, (_, _) -> noted);
    client.resource(record).create();
    node =
        new FakeAdminPort(
            "/",
            request -> {
              String path = request.getRequestURI().getPath();
              if (!request.getRequestMethod().equals("GET")) {
                changesOfNode.add(path);
              }
              return version == null
                  ? new FakeAdminPort.Answer(503, "{}")
                  : answer(path, version, level);
            });
    int port = Integer.parseInt(node.endpoint().address().split(":", 2)[1]);
    var proxy = ProxySelector.of(new InetSocketAddress("127.0.0.1", port));
    admin = new NodeAdminClient(HttpClient.newBuilder().proxy(proxy).build(), TIMEOUT, TIMEOUT);
  }

  private static FakeAdminPort.Answer answer(String path, String version, Integer level) {
    String json =
        switch (path) {
          case "/admin/status" ->
              "{'nodeId':'1','phase':'ready','clusterId':'c','version':'%s'}".formatted(version);
          case "/admin/cluster" ->
              "{'clusterId':'c','conductorHeard':true,'nodes':[{'id':'1','zone':'a'}],'operations':[]}";
          case "/admin/upgrade" -> level == null ? "" : "{'level':%d}".formatted(level);
          default -> "";
        };
    return json.isEmpty()
        ? new FakeAdminPort.Answer(404, "{}")
        : new FakeAdminPort.Answer(200, json.replace('\'', '"'));
  }

  /** The ends of the paths that were written since the last call, without Events. */
  private List<String> changesOfKubernetes() throws InterruptedException {
    List<String> paths = new ArrayList<>();
    for (var request = api.takeRequest(0, TimeUnit.SECONDS);
        request != null;
        request = api.takeRequest(0, TimeUnit.SECONDS)) {
      if (!request.getMethod().equals("GET") && !request.getPath().contains("/events")) {
        paths.add(request.getPath().replaceFirst(".*/([^/]+/[^/?]+)([?].*)?$", "$1"));
      }
    }
    return paths.stream().distinct().sorted().toList();
  }
}
