package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.api.Access;
import dev.kvorum.operator.api.Tls;
import dev.kvorum.operator.model.NodeSecurity;
import dev.kvorum.operator.model.PodSecuritySettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A running cluster is closed, and in the long form opened again. */
@OnKubernetes
@Tag("security")
class SecurityTest {

  /** From no TLS to enforced rights, or back. */
  private static final int ROLLS = 3;

  @TempDir Path scratch;

  @Test
  void runningClusterIsClosedUnseenByItsUsers(TestCluster cluster) throws Exception {
    cluster.apply("{}");
    cluster.awaitSettled();
    TestUser app = TestUser.create(cluster, "app", TestUser.WRITER);
    try (Clients clients = Clients.as(app, scratch)) {
      capture(cluster, Tls.Nodes.DISABLED);
      roll(
          cluster,
          "{'tls': {'nodes': 'Preferred'}}",
          "{'tls': {'nodes': 'Required'}, 'access': {'mode': 'Enforced'}}");
      cluster.awaitCondition("CertificatesValid", true, "is valid until");
      cluster.awaitCondition("Secured", false, "^tokens cross the ingress");
      capture(cluster, Tls.Nodes.REQUIRED);
      cluster.kv(0, "status");
      labelledPodGetsHealthAndMetricsAlone(cluster);
      readerReadsItsPrefixUntilItsTokenIsRevoked(cluster, app);
      if (cluster.settings().isLong()) {
        roll(cluster, "{'tls': {'nodes': 'Preferred'}, 'access': null}", "{'tls': null}");
        capture(cluster, Tls.Nodes.DISABLED);
      }
      clients.judge().nothingFailed(cluster.settings().isLong() ? "closed and opened" : "closed");
    }
  }

  /** Makes the second change as soon as the first has reached one pod. */
  private static void roll(TestCluster cluster, String first, String second) {
    long begun = System.nanoTime();
    List<NodeSecurity> before = pods(cluster);
    cluster.change(first);
    cluster.await(
        "a pod has the change",
        _ -> before.containsAll(pods(cluster)) ? Optional.of("none yet") : Optional.empty());
    cluster.change(second);
    NodeSecurity wanted = NodeSecurity.of(cluster.now());
    Await.until(
        "all pods are as the spec wants them",
        Await.LONG.multipliedBy(ROLLS),
        () -> {
          List<NodeSecurity> pods = pods(cluster);
          assertFit(pods);
          return pods.stream().allMatch(wanted::equals)
              ? Optional.empty()
              : Optional.of(pods.toString());
        });
    cluster.awaitSettled();
    cluster.figure(
        "%s, and during its roll %s, in %d s",
        first, second, Duration.ofNanos(System.nanoTime() - begun).toSeconds());
  }

  private static List<NodeSecurity> pods(TestCluster cluster) {
    return cluster.pods().stream().map(pod -> PodSecuritySettings.of(pod.getSpec())).toList();
  }

  private static void assertFit(List<NodeSecurity> pods) {
    List<Tls.Nodes> tls = pods.stream().map(NodeSecurity::nodes).toList();
    assertFalse(
        tls.contains(Tls.Nodes.REQUIRED) && tls.contains(Tls.Nodes.DISABLED), pods::toString);
    assertFalse(
        pods.stream().anyMatch(pod -> pod.access() == Access.Mode.ENFORCED)
            && !tls.stream().allMatch(Tls.Nodes.REQUIRED::equals),
        pods::toString);
  }

  private void capture(TestCluster cluster, Tls.Nodes tls) throws Exception {
    if (cluster.settings().captureInterface().isEmpty()) {
      cluster.figure("nothing is captured, as E2E_CAPTURE names no interface");
      return;
    }
    Capture capture = Capture.of(cluster, scratch);
    boolean isPlain = tls == Tls.Nodes.DISABLED;
    cluster.figure(
        "port 7080 with TLS %s: %d plain bytes (must be %s) of %d",
        tls, capture.plainBytes(), isPlain ? "most" : "0", capture.bytes());
    assertTrue(capture.bytes() > 10_000, capture::toString);
    assertTrue(
        isPlain ? capture.plainBytes() > capture.bytes() / 2 : capture.plainBytes() == 0,
        capture::toString);
    assertEquals(isPlain, capture.showsKeys());
  }

  private static void labelledPodGetsHealthAndMetricsAlone(TestCluster cluster) {
    LabelledPod pod = LabelledPod.start(cluster);
    assertEquals(200, pod.status(9080, "GET /health/live"));
    assertEquals(200, pod.status(9080, "GET /metrics"));
    assertEquals(404, pod.status(9080, "GET /admin/cluster"));
    assertEquals(404, pod.status(9080, "PUT /admin/users/labelled"));
    assertEquals(401, pod.status(8080, "GET /kv/default/greeting"));
    assertEquals(401, pod.status(8080, "GET /watch/default"));
    for (String words : List.of("status", "get greeting")) {
      String said = pod.kv(words);
      assertTrue(!said.startsWith("exit 0") && said.contains("token"), said);
    }
    cluster.figure("a labelled pod without a credential gets /health and /metrics alone");
  }

  private static void readerReadsItsPrefixUntilItsTokenIsRevoked(
      TestCluster cluster, TestUser app) {
    assertEquals(201, app.status(app.token(), "PUT", "/kv/default/orders/1"));
    TestUser reader =
        TestUser.create(cluster, "reader", "{keyspace: default, prefix: orders/, may: [read]}");
    String first = reader.token();
    assertEquals(200, reader.status(first, "GET", "/kv/default/orders/1"));
    assertEquals(200, reader.status(first, "GET", "/kv/default?prefix=orders/"));
    assertEquals(403, reader.status(first, "PUT", "/kv/default/orders/1"));
    assertEquals(403, reader.status(first, "GET", "/kv/default/greeting"));
    assertEquals(403, reader.status(first, "GET", "/kv/default"));

    cluster.kv(0, "tokens", "revoke", first.split("_")[1]);
    assertEquals(401, reader.status(first, "GET", "/kv/default/orders/1"));
    String second = reader.awaitTokenOtherThan(first);
    assertEquals(200, reader.status(second, "GET", "/kv/default/orders/1"));
    reader.resource().delete();
    Duration taken = reader.awaitRefusalOf(second);
    cluster.figure(
        "a revoked token is refused and replaced; that of a deleted KVUser is refused after %d ms",
        taken.toMillis());
    String logs = logs(cluster);
    for (String token : List.of(first, second, app.token())) {
      assertFalse(logs.contains(token), "a log has a token");
    }
  }

  private static String logs(TestCluster cluster) {
    StringBuilder logs = new StringBuilder();
    cluster
        .pods()
        .forEach(pod -> logs.append(cluster.kubectl("logs", pod.getMetadata().getName())));
    cluster
        .installation()
        .operators()
        .forEach(pod -> logs.append(cluster.client().pods().resource(pod).getLog()));
    return logs.toString();
  }
}
