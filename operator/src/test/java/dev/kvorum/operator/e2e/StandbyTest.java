package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.ObjectNames;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The keyspace {@code default} moves between the clusters {@code kv} and {@code second}. */
@OnKubernetes
@Tag("standby")
class StandbyTest {
  private static final String SECOND = "second";
  private static final String FORTH =
      "cluster: second, keyspace: default, source: {cluster: kv}, serviceName: bank";
  private static final String BACK =
      "cluster: kv, keyspace: default, source: {cluster: second}, serviceName: bank";

  private static final String KEYSPACE =
      """
      apiVersion: kvorum.dev/v1alpha1
      kind: KVKeyspace
      metadata: {name: %1$s}
      spec: {cluster: %1$s, name: default, history: 1h, historyKeeps: renewals, readOnly: false}
      """;

  /** It has no host, because the Java client can't name another one than that of its URL. */
  private static final String INGRESS =
      """
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata: {name: bank}
      spec:
        rules:
        - http:
            paths:
            - {path: /, pathType: Prefix, backend: {service: {name: bank, port: {name: client}}}}
      """;

  private static final String COPIER_USER =
      """
      apiVersion: kvorum.dev/v1alpha1
      kind: KVUser
      metadata: {name: copier}
      spec: {cluster: kv, admin: all}
      """;

  @TempDir private Path directory;

  @Test
  void transfersGoOnThroughTwoSwitchesAndTheLossOfTheSource(TestCluster cluster) throws Exception {
    startBoth(cluster, "'access': {'mode': 'Open'}");
    TestStandby forth = follow(cluster, "forth", FORTH);
    String firstId = forth.status().id();
    apply(cluster, INGRESS);
    Await.until(
        "the ingress knows the Service",
        Await.LONG,
        () -> Transfers.obstacleAt(cluster.settings().ingress()));

    try (var transfers = new Transfers(cluster.settings().ingress())) {
      transfers.start();
      switchUnderLoad(forth, transfers);
      awaitRetired(cluster);
      switchUnderLoad(follow(cluster, "back", BACK), transfers);
      long stored = transfers.stopAndCount();
      assertEquals(transfers.acknowledged(), stored);
      cluster.figure("two switches: all %d acknowledged transfers are stored once", stored);

      cluster.kubectl("delete", "kvstandby", "forth", "back");
      transfers.start();
      TestStandby again =
          follow(cluster, "forth", FORTH + ", action: {type: Switch, id: %s}".formatted(firstId));
      again.await("Accepted", "UnknownId");
      assertNotEquals(firstId, again.status().id());
      loseTheSource(again, transfers);
    }
  }

  @Test
  void closedClustersSwitchThroughTheServiceOfTheAdminPortAndBack(TestCluster cluster)
      throws Exception {
    startBoth(
        cluster,
        "'tls': {'nodes': 'Required'}, 'access': {'mode': 'Enforced'}, 'admin': {'service': {'type': 'LoadBalancer'}}");
    apply(cluster, COPIER_USER);
    cluster.kv(0, "put", "a", "first");

    String source =
        "source: {admin: 'https://kv-admin.%s.svc:9443', secretName: kv-user-copier}"
            .formatted(cluster.namespace());
    follow(cluster, "forth", "cluster: second, keyspace: default, " + source).promote("Switch");
    assertEquals("first", inSecond(cluster, "kv get a"));
    inSecond(cluster, "kv put a second");
    follow(cluster, "back", BACK).promote("Switch");
    assertEquals("second", cluster.kv(0, "get", "a").strip());

    cluster.change("{'admin': null}");
    Await.until(
        "the copiers' users and the Service of the admin port are gone",
        Await.LONG,
        () ->
            cluster
                .kubectl("get", "kvusers,jobs,services", "--output=name")
                .lines()
                .filter(name -> name.contains("/standby-") || name.endsWith("/kv-admin"))
                .findFirst());
    cluster.figure("two clusters with TLS and enforced access have switched, and back");
  }

  /** The short form has one node on each side, so that it fits on two cores. */
  private void startBoth(TestCluster cluster, String members) throws IOException {
    int nodes = cluster.settings().isLong() ? 3 : 1;
    cluster.applyAnew(
        "{'replicas': %1$d, 'replicationFactor': %1$d, 'shards': 2, 'ingress': {'enabled': false}, %2$s}"
            .formatted(nodes, members));
    KVCluster second = new KVCluster();
    second.setMetadata(
        new ObjectMetaBuilder().withName(SECOND).withNamespace(cluster.namespace()).build());
    second.setSpec(cluster.now().getSpec());
    cluster.client().resource(second).create();
    apply(cluster, KEYSPACE.formatted(TestCluster.NAME) + "---\n" + KEYSPACE.formatted(SECOND));
    cluster.kubectl(
        "wait", "--for=condition=Ready", "kvclusters,kvkeyspaces", "--all", "--timeout=10m");
  }

  private static TestStandby follow(TestCluster cluster, String name, String spec) {
    TestStandby standby = TestStandby.create(cluster, name, spec);
    standby.await("Ready", "Following");
    return standby;
  }

  private static void switchUnderLoad(TestStandby standby, Transfers transfers) {
    transfers.takeSlowestMillis();
    standby.promote("Switch");
    transfers.awaitProgress();
    assertEquals(List.of(), transfers.failures());
    standby
        .cluster()
        .figure(
            "the switch %s: no transfer failed, and the slowest took %d ms",
            standby.name(), transfers.takeSlowestMillis());
  }

  /** The cluster makes no empty backups, and stays ready with a spec that it can't follow. */
  private static void awaitRetired(TestCluster cluster) {
    cluster.change("{'shards': 3, 'backup': {'target': {'url': 's3://unused/kv'}}}");
    cluster.awaitSettled();
    assertEquals(
        "NothingServes",
        TestCluster.condition(cluster.now(), "BackedUp").orElseThrow().getReason());
    assertEquals(
        "true", cluster.kubectl("get", "cronjob/kv-backup", "--output=jsonpath={.spec.suspend}"));
    cluster.change("{'shards': 2, 'backup': null}");
    cluster.kubectl(
        "wait",
        "--for=jsonpath={.status.conditions[?(@.type=='Ready')].reason}=Retired",
        "kvkeyspace/" + TestCluster.NAME,
        "--timeout=5m");
  }

  private static void loseTheSource(TestStandby standby, Transfers transfers) {
    TestCluster cluster = standby.cluster();
    long safe = transfers.acknowledged();
    Instant then = Instant.now();
    standby.await(
        "it has the transfers so far", status -> Instant.parse(status.dataTime()).isAfter(then));

    String ofSource = "--selector=%s=%s".formatted(ObjectNames.CLUSTER_LABEL, TestCluster.NAME);
    cluster.delete();
    cluster.kubectl("delete", "pods", ofSource, "--grace-period=0", "--force");
    cluster.kubectl("delete", "persistentvolumeclaims", ofSource);
    standby.await("Ready", "SourceMissing");
    standby.promote("ForcePromote");
    long beforePromotion = transfers.acknowledged();
    transfers.awaitProgress();

    long stored = transfers.stopAndCount();
    long lost = transfers.acknowledged() - stored;
    assertTrue(lost <= beforePromotion - safe, "%d transfers are lost".formatted(lost));
    cluster.figure(
        "a forced promotion without the source: the sum is right, and %d of %d transfers are lost",
        lost, transfers.acknowledged());

    standby.resource().delete();
    assertEquals(
        inSecond(cluster, "kv get counter/0"),
        inSecond(cluster, "kv get counter/0 --endpoints http://bank:8080"));
  }

  private static String inSecond(TestCluster cluster, String command) {
    return cluster
        .kubectl("exec", "--container=kvnode", SECOND + "-0", "--", "sh", "-c", command)
        .strip();
  }

  private void apply(TestCluster cluster, String manifest) throws IOException {
    cluster.kubectl(
        "apply", "--filename=" + Files.writeString(directory.resolve("it.yaml"), manifest));
  }
}
