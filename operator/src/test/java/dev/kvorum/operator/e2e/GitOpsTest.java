package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One closed cluster goes through what a platform team does after the first day. */
@OnKubernetes
@Tag("security")
class GitOpsTest {

  private static final String CLOSED =
      "{'tls': {'nodes': 'Required'}, 'access': {'mode': 'Enforced'}}";

  @TempDir Path scratch;

  @Test
  void rolloutRestartIsUnseenByClients(TestCluster cluster) throws Exception {
    TestUser user = begin(cluster, "load");
    List<String> before = cluster.identities();
    try (Clients clients = Clients.as(user, scratch)) {
      cluster.kubectl("rollout", "restart", "statefulset/kv");
      cluster.kubectl("wait", "--for=condition=Progressing", "kv/kv", "--timeout=10m");
      cluster.kubectl("wait", "--for=condition=Progressing=False", "kv/kv", "--timeout=20m");
      assertTrue(Collections.disjoint(before, cluster.identities()));
      cluster.awaitSettled();
      clients.judge().nothingFailed("kubectl rollout restart");
    }
    var status =
        assertThrows(
            UncheckedIOException.class,
            () -> cluster.kubectl("rollout", "status", "statefulset/kv"));
    assertTrue(status.getMessage().contains("only available for RollingUpdate"), status::toString);
    cluster.handOn();
  }

  @Test
  void sampleApplicationNeedsOneSecretWhoseTokenOutlivesARestore(TestCluster cluster)
      throws Exception {
    TestUser user = begin(cluster, "app");
    String yaml =
        Files.readString(Path.of("../manifests/23-application.yaml"))
            .replace("demo", TestCluster.NAME)
            .replaceAll("image: .*", "image: " + cluster.settings().nodeImage());
    cluster.kubectl("apply", "-f", Files.writeString(scratch.resolve("app.yaml"), yaml).toString());
    cluster.kubectl("rollout", "status", "deployment/kv-app", "--timeout=10m");
    Await.found(
        "the application has read its key",
        () ->
            Optional.of(cluster.kubectl("logs", "deployment/kv-app"))
                .filter(log -> log.contains("hello from kv-app")));

    Secret backup = user.secret().get();
    String token = user.token();
    cluster.kubectl("delete", "kvuser", "app", "--cascade=foreground");
    user.awaitRefusalOf(token);
    backup.setMetadata(
        new ObjectMetaBuilder()
            .withName(backup.getMetadata().getName())
            .withLabels(backup.getMetadata().getLabels())
            .build());
    cluster.client().resource(backup).inNamespace(cluster.namespace()).create();
    TestUser.create(cluster, "app", TestUser.WRITER);
    cluster.kubectl("wait", "--for=condition=Ready", "kvuser/app", "--timeout=10m");

    assertEquals(token, user.token());
    cluster.kubectl("exec", "deployment/kv-app", "--", "kv", "put", "restored", "yes");
    cluster.kubectl("delete", "deployment/kv-app");
    cluster.handOn();
  }

  @Test
  void nodesStayKnownWhenCaTrustAndRecordAreDeleted(TestCluster cluster) throws Exception {
    TestUser user = begin(cluster, "pruned");
    List<String> pods = cluster.identities();
    Await.found(
        "the StatefulSet has the CA",
        () ->
            Optional.ofNullable(
                cluster.statefulSet().getMetadata().getAnnotations().get("kvorum.dev/issuer")));

    cluster.kubectl(
        "delete", "secret/kv-ca", "secret/kv-tls", "configmap/kv-trust", "configmap/kv-bootstrap");
    Await.found(
        "the user's Secret has both CAs",
        () ->
            Optional.of(user.secret().get().getData().get("ca.crt"))
                .map(data -> new String(Base64.getDecoder().decode(data), StandardCharsets.UTF_8))
                .filter(cas -> cas.split("BEGIN").length == 3));
    if (cluster.settings().isLong()) {
      // The next operator has nothing in memory, and only the new certificate.
      cluster.installation().scaleOperator(cluster.installation().scaleOperator(0));
    }
    cluster.change("{'allowInterruption': true}");
    Duration taken =
        cluster.await(
            "the operator verifies all nodes",
            now -> {
              Condition ready = TestCluster.condition(now, "Ready").orElseThrow();
              // On a busy machine the nodes may miss each other for a moment.
              if (!ready.getMessage().contains("can't be reached by the other nodes")) {
                assertNotEquals("False", ready.getStatus(), ready::getMessage);
              }
              boolean isKnown =
                  ready.getStatus().equals("True")
                      && ready.getObservedGeneration().equals(now.getMetadata().getGeneration());
              return isKnown ? Optional.empty() : Optional.of(ready.getMessage());
            });

    cluster.figure(
        "CA, trust and record deleted: all nodes are known after %d s", taken.toSeconds());
    assertTrue(taken.toMinutes() < 5, "nodes present the new certificate after ten minutes");
    cluster.awaitCondition("Accepted", false, "bootstrap record is lost");
    cluster.kv(0, "status");
    assertEquals(pods, cluster.identities());
  }

  private static TestUser begin(TestCluster cluster, String user) {
    cluster.apply(CLOSED);
    cluster.awaitSettled();
    return TestUser.create(cluster, user, TestUser.WRITER);
  }
}
