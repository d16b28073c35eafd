package dev.kvorum.operator.live;

import static dev.kvorum.operator.live.LiveRestore.BACKUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.operator.api.KVKeyspace;
import dev.kvorum.operator.api.KVRestore;
import dev.kvorum.operator.api.KVRestoreSpec.KeyspaceId;
import dev.kvorum.operator.api.KVRestoreSpec.Replacement;
import dev.kvorum.operator.api.KVRestoreStatus.PrefixKeys;
import dev.kvorum.operator.api.KVUser;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** KVRestores at the API server, with Kubernetes' own Job controller. */
@ExtendWith(K3s.class)
class RestoreLiveTest {

  private static final String STORAGE = "storage: {size: 1Gi}";
  private static final String TARGET = "target: {url: 's3://backups/kv'}";

  @Test
  void waitsForAllThatItNeedsAndShowsProgressAndResult(LiveCluster cluster, K3s.Server server)
      throws Exception {
    var restore = LiveRestore.create(cluster, "drill", "");
    assertEquals(-1, restore.status().observedGeneration());
    try (LiveOperator _ = cluster.startOperator()) {
      restore.await("Waiting", "ClusterMissing");
      assertEquals(List.of("Reconciling"), restore.trueConditions());
      cluster.deafen(true);
      cluster.create(3, STORAGE, "backup: {target: {url: 's3://backups/kv', secretName: s3}}");
      restore.await("Waiting", "ClusterNotReady");
      cluster.deafen(false);
      assertEquals("Secret s3 doesn't exist", restore.await("Waiting", "TargetMissing"));
      assertEquals(List.of(), restore.jobs());

      cluster
          .client()
          .resource(
              new SecretBuilder()
                  .withNewMetadata()
                  .withName("s3")
                  .withNamespace(cluster.namespace())
                  .endMetadata()
                  .build())
          .create();
      assertEquals(
          List.of("backup", "restore", BACKUP, "--in=s3://backups/kv", "--record=drill", "--all"),
          arguments(restore.awaitPod()));
      cluster.nodes().restores().loading("drill", BACKUP, 41);
      Eventually.that(
          "it shows progress",
          () -> "41/90".equals(restore.status().keysLoaded()),
          restore::status);

      cluster.nodes().restores().completed("drill", BACKUP);
      restore.await("Completed", "Restored");
      assertEquals(List.of("Complete", "Ready"), restore.trueConditions());
      JsonNode row =
          TableRequests.of(
                  server,
                  "/apis/kvorum.dev/v1alpha1/namespaces/%s/kvrestores"
                      .formatted(cluster.namespace()))
              .at("/rows/0/cells");
      assertEquals(
          List.of("drill", "kv", BACKUP, "Completed", "Restored", "1/1", "90/90"),
          row.valueStream().limit(7).map(JsonNode::asText).toList());

      restore.resource().delete();
      var again = LiveRestore.create(cluster, "drill", "");
      assertHas("nothing was changed", again.await("Completed", "AlreadyRestored"));
      assertEquals(List.of(), again.jobs());

      again.resource().delete();
      var other = LiveRestore.create(cluster, "drill", "keyspace: carts, into: old");
      assertEquals(
          List.of("--record=drill.carts.old", "--keyspace=carts", "--as=old"),
          arguments(other.awaitPod()).subList(4, 7));
    }
  }

  @Test
  void copiesAPrefixWhateverIsRecordedAndShowsTheCounts(LiveCluster cluster) throws Exception {
    cluster.create(3);
    cluster.nodes().restores().completed("drill.orders", BACKUP);
    String spec = TARGET + ", keyspace: orders, prefix: open/, overwrite: true";
    var restore = LiveRestore.create(cluster, "drill", spec);
    try (LiveOperator _ = cluster.startOperator()) {
      assertEquals(
          List.of("--prefix64=b3Blbi8=", "--overwrite", "--keyspace=orders"),
          arguments(restore.awaitPod()).subList(4, 7));
      restore.endPod(0, "{\"written\":3,\"existing\":2,\"expired\":1,\"warnings\":[\"older\"]}");
      assertHas("3 written, 2 of them over existing keys", restore.await("Completed", "Restored"));
      assertEquals(new PrefixKeys(3L, 2L, 1L), restore.status().prefixKeys());
      assertEquals(List.of("older"), restore.status().warnings());

      var failing = LiveRestore.create(cluster, "failing", spec);
      failing.endPod(1, "{\"error\":\"no keyspace\"}");
      assertHas("may be written", failing.await("Failed", "Failed"));
    }
  }

  @Test
  void startsAgainAfterItsPodOrItsJobWasKilled(LiveCluster cluster) throws Exception {
    cluster.create(3);
    var restore = LiveRestore.create(cluster, "drill", TARGET);
    try (LiveOperator _ = cluster.startOperator()) {
      restore.endPod(137, "");
      restore.awaitPod();
      assertEquals("Running", restore.status().phase());

      var first = restore.jobs().getFirst();
      cluster.client().resource(first).delete();
      Eventually.that(
          "there is another Job",
          () ->
              restore.jobs().stream()
                  .anyMatch(
                      job -> !job.getMetadata().getUid().equals(first.getMetadata().getUid())),
          restore::status);
      restore.endPod(0, "{}");
      restore.await("Completed", "Restored");
    }
  }

  @ParameterizedTest
  @CsvSource({"leftOut, KeyspaceLeftOut", "fewerReplicas, FewerReplicas"})
  void waitsForTheJobsResultAndNamesAKeyspaceThatIsNotAsItWas(
      String member, String reason, LiveCluster cluster) throws Exception {
    cluster.create(3);
    var restore = LiveRestore.create(cluster, "drill", TARGET);
    try (LiveOperator _ = cluster.startOperator()) {
      restore.awaitPod();
      cluster.nodes().restores().completedNow("drill", BACKUP);
      restore.await("Running", "Loading");

      restore.endPod(0, "{\"%s\":[\"carts\"]}".formatted(member));

      assertHas("keyspaces carts", restore.await("Completed", reason));
      assertHas("Warning " + reason, restore.events().toString());
    }
  }

  @Test
  void showsTheCauseOfAFailureAndNeverStartsAgain(LiveCluster cluster) throws Exception {
    cluster.create(3);
    var restore = LiveRestore.create(cluster, "drill", TARGET);
    try (LiveOperator _ = cluster.startOperator()) {
      restore.endPod(3, "{\"error\":\"listing failed with 404 NoSuchBucket\",\"advice\":\"\"}");
      Eventually.that(
          "an Event has the cause",
          () ->
              restore.events().stream()
                  .anyMatch(each -> each.matches("Warning Retrying .*NoSuchBucket.*")),
          restore::events);
      restore.endPod(1, "{\"error\":\"there is no such backup\",\"advice\":\"\"}");
      assertHas("there is no such backup. No data was changed.", restore.await("Failed", "Failed"));
      assertEquals(List.of("Failed", "Stalled"), restore.trueConditions());
      cluster.client().resource(restore.jobs().getFirst()).delete();
    }
    try (LiveOperator _ = cluster.startOperator()) {
      LiveRestore.create(cluster, "later", TARGET).awaitPod();
      assertEquals("Failed", restore.status().phase());
      assertEquals(List.of(), restore.jobs());
    }
  }

  @Test
  void aFailedOneCompletesIfItsLastKeyspaceStillOpens(LiveCluster cluster) throws Exception {
    cluster.create(3);
    var restore = LiveRestore.create(cluster, "drill", TARGET);
    try (LiveOperator _ = cluster.startOperator()) {
      restore.awaitPod();
      cluster.nodes().restores().loading("drill", BACKUP, 90);
      restore.endPod(1, "{\"error\":\"it broke\",\"advice\":\"\"}");
      assertHas("orders is loading", restore.await("Failed", "Failed"));
    }
    cluster.nodes().restores().completed("drill", BACKUP);
    try (LiveOperator _ = cluster.startOperator()) {
      restore.await("Completed", "Restored");
    }
  }

  @Test
  void aRefusedOneNamesTheIdsWithWhichTheNextReplacesTheData(LiveCluster cluster) throws Exception {
    cluster.create(3);
    Resource<KVKeyspace> orders = keyspace(cluster);
    var refused = LiveRestore.create(cluster, "drill", TARGET);
    try (LiveOperator _ = cluster.startOperator()) {
      refused.awaitPod();
      FakeKeyspaces keyspaces = cluster.nodes().keyspaces();
      assertTrue(keyspaces.has("orders"), "the KVKeyspace comes first");
      cluster.nodes().restores().refused("drill", BACKUP);
      refused.endPod(8, "{\"error\":\"orders was written\",\"advice\":\"\"}");
      String message = refused.await("Refused", "Refused");
      assertFalse(refused.events().toString().contains("Retrying"), refused.events()::toString);
      String clusterId = cluster.kv().get().getStatus().clusterId();
      String id = keyspaces.setting("orders", "id");
      assertEquals(
          new Replacement(clusterId, List.of(new KeyspaceId("orders", id))),
          refused.status().replace());

      refused.resource().delete();
      String advised = message.replaceFirst(".*'(replace: .*)'", "$1");
      var replacing =
          LiveRestore.create(cluster, "drill", TARGET + ", keyspace: orders, " + advised);
      assertEquals(
          List.of("--keyspace=orders", "--cluster=" + clusterId, "--replace-keyspace=orders=" + id),
          arguments(replacing.awaitPod()).subList(5, 8));

      keyspaces.set("orders", "id", "77");
      keyspaces.set("orders", "defaultTtl", "60s");
      Eventually.that(
          "the KVKeyspace manages the new keyspace",
          () ->
              "77".equals(orders.get().getStatus().id())
                  && keyspaces.setting("orders", "defaultTtl").equals("30m"),
          () -> Serialization.asYaml(orders.get()));
    }
  }

  @Test
  void hasAUserOnlyWhileItRunsAndOnlyReadsItsClaim(LiveCluster cluster) throws Exception {
    cluster.create(3, "storage: {size: 1Gi, chown: true}", "access: {mode: Observe}");
    try (LiveOperator _ = cluster.startOperator()) {
      cluster.await("Ready", true);
      var restore = LiveRestore.create(cluster, "drill", "target: {claimName: data-kv-0}");
      Pod pod = restore.awaitPod();
      var users = cluster.client().resources(KVUser.class).inNamespace(cluster.namespace());
      String user = users.list().getItems().getFirst().user();
      assertTrue(cluster.nodes().users().has(user));
      assertEquals(List.of(), pod.getSpec().getInitContainers());
      assertFalse(pod.getSpec().getAutomountServiceAccountToken());
      assertEquals(
          List.of(true),
          pod.getSpec().getVolumes().stream()
              .filter(each -> each.getPersistentVolumeClaim() != null)
              .map(each -> each.getPersistentVolumeClaim().getReadOnly())
              .toList());

      restore.endPod(0, "{}");
      restore.await("Completed", "Restored");
      Eventually.that("the user goes", () -> users.list().getItems().isEmpty(), users::list);
      assertFalse(cluster.nodes().users().has(user));
    }
  }

  @Test
  void itsOwnUrlCanNotQuoteASecret(LiveCluster cluster) throws Exception {
    cluster.create(3);
    var restore = LiveRestore.create(cluster, "drill", "target: {url: 's3://backups/$(PASSWORD)'}");
    try (LiveOperator _ = cluster.startOperator()) {
      assertEquals("--in=s3://backups/$$(PASSWORD)", arguments(restore.awaitPod()).get(3));
    }
  }

  @Test
  void itsSpecIsImmutableAndHasNoRoomForOtherArguments(LiveCluster cluster) {
    Resource<KVRestore> restore = LiveRestore.create(cluster, "drill", TARGET).resource();
    for (String change :
        List.of("\"keyspace\":\"orders\"", "\"target\":null", "\"cluster\":\"other\"")) {
      assertRefused(
          "can't be changed",
          () ->
              restore.patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":{" + change + "}}"));
    }
    assertRefused(
        "must be the id of a backup", () -> LiveRestore.create(cluster, "a", "latest", ""));
    assertRefused("into needs keyspace", () -> LiveRestore.create(cluster, "a", "into: old"));
    assertRefused("prefix needs keyspace", () -> LiveRestore.create(cluster, "a", "prefix: a"));
    assertRefused("spec.prefix", () -> LiveRestore.create(cluster, "a", "keyspace: a, prefix: ''"));
    assertRefused("need prefix", () -> LiveRestore.create(cluster, "a", "dryRun: true"));
    assertRefused("url must be", () -> LiveRestore.create(cluster, "a", "target: {url: /user}"));
    assertRefused("spec.keyspace", () -> LiveRestore.create(cluster, "a", "keyspace: --replace"));
    assertRefused(
        "otherBackups",
        () -> LiveRestore.create(cluster, "a", "salvage: {otherBackups: '@/user/token'}"));
    assertRefused("prefer", () -> LiveRestore.create(cluster, "a", "salvage: {prefer: [latest]}"));
    assertRefused(
        "clusterId",
        () -> LiveRestore.create(cluster, "a", "replace: {keyspaces: [{name: a, id: '1'}]}"));
  }

  private static Resource<KVKeyspace> keyspace(LiveCluster cluster) {
    String yaml =
        "{apiVersion: kvorum.dev/v1alpha1, kind: KVKeyspace, metadata: {name: orders}, spec: {cluster: kv, defaultTtl: 30m}}";
    var resource =
        cluster
            .client()
            .resource(Serialization.unmarshal("---\n" + yaml, KVKeyspace.class))
            .inNamespace(cluster.namespace());
    resource.create();
    return resource;
  }

  private static List<String> arguments(Pod pod) {
    return pod.getSpec().getContainers().getFirst().getArgs();
  }

  private static void assertRefused(String words, Runnable request) {
    assertHas(words, assertThrows(KubernetesClientException.class, request::run).getMessage());
  }

  private static void assertHas(String words, String text) {
    assertTrue(text.contains(words), text);
  }
}
