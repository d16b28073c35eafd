package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.operator.api.KVUser;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The objects and the status of {@code spec.backup}. */
@ExtendWith(K3s.class)
class BackupLiveTest {

  private static final String TO_S3 =
      "backup: {schedule: '%s', target: {url: 's3://backups/kv'}}".formatted(LiveBackups.NEVER);

  private LiveCluster cluster;
  private LiveBackups backups;

  @BeforeEach
  void begin(LiveCluster given) {
    cluster = given;
    backups = new LiveBackups(given);
  }

  @Test
  void cronJobUserAndRuleComeAndGoWithTheFieldAndTheClaimStays() throws IOException {
    backups.create(Files.readString(Path.of("../manifests/41-backup-claim.yaml")));
    cluster.create(
        3,
        "storage: {size: 1Gi, retain: Delete}",
        "access: {mode: Observe}",
        "admin: {namespaces: []}");
    try (LiveOperator operator = cluster.startOperator()) {
      cluster.awaitDesiredState();
      long template = cluster.set().getMetadata().getGeneration();
      cluster.patchSpec("{\"backup\":{\"keep\":3,\"target\":{\"claimName\":\"demo-backups\"}}}");
      backups.await("NoBackupYet");
      backups.awaitToken(LiveBackups.NAME);

      assertEquals("0 4 * * *", backups.cronJob().get().getSpec().getSchedule());
      assertEquals(
          List.of("backup", "create", "--to", "/data/backups", "--keep", "3"),
          backups.pod().getContainers().getFirst().getArgs());
      assertEquals("all", cluster.nodes().users().user("backup").path("admin").asText());
      var labels =
          backups
              .cronJob()
              .get()
              .getSpec()
              .getJobTemplate()
              .getSpec()
              .getTemplate()
              .getMetadata()
              .getLabels();
      assertTrue(admits(labels));

      cluster.patchSpec("{\"backup\":null}");
      backups.until(
          "CronJob, user and condition are gone",
          () ->
              backups.names(CronJob.class).isEmpty()
                  && backups.names(KVUser.class).isEmpty()
                  && cluster.condition("BackedUp").isEmpty());
      assertFalse(admits(labels));
      assertNull(backups.status());
      assertEquals(1, backups.events("UserRemoved").size());
      assertEquals(template, cluster.set().getMetadata().getGeneration());

      cluster.kv().delete();
      Eventually.that(
          "only the claim of backups is left",
          () -> backups.names(PersistentVolumeClaim.class).equals(List.of("demo-backups")),
          () -> backups.names(PersistentVolumeClaim.class));
    }
  }

  @Test
  void lastBackupAndLastFailureOutliveTheirJobsAndTheCronJob(K3s.Server server) throws IOException {
    cluster.create(3, "storage: {size: 1Gi}", TO_S3);
    try (LiveOperator operator = cluster.startOperator()) {
      backups.await("NoBackupYet");
      assertEquals(List.of(), backups.names(KVUser.class), "an open cluster needs no user");
      backups.start("good");
      backups.end("good", 0, "{\"id\":\"b1\",\"leftOut\":[{\"name\":\"carts\"}]}");
      backups.await("Verified");
      String verified = backups.status().lastVerifiedTime();
      assertEquals("b1", backups.status().lastVerifiedId());
      assertTrue(backups.events("BackupWarning").getFirst().endsWith("lacks the keyspaces carts"));

      backups.start("bad");
      backups.end("bad", 3, "{\"error\":\"404 NoSuchBucket\",\"advice\":\"Create it.\"}");
      String failure = "Job bad has failed: 404 NoSuchBucket. Create it.";
      backups.until("the failure is known", () -> failure.equals(backups.status().lastFailure()));
      assertEquals(failure, backups.await("BackupFailed", failure));
      assertTrue(backups.events("BackupFailed").contains("Warning: " + failure));

      String uid = backups.cronJob().get().getMetadata().getUid();
      backups.cronJob().delete();
      backups.until(
          "the CronJob is back without its Jobs",
          () -> backups.cronJob().get() != null && backups.names(Job.class).isEmpty());
      assertNotEquals(uid, backups.cronJob().get().getMetadata().getUid());
      cluster.patchSpec("{\"backup\":{\"keep\":2}}");
      assertEquals(failure, backups.await("BackupFailed", failure));
      assertEquals(verified, backups.status().lastVerifiedTime());
      assertTrue(column(server).matches("\\d+[sm].*"), () -> column(server));
      backups.until(
          "the metrics have the backups",
          () -> operator.metrics().matches("(?s).*backup_scheduled\\{[^}]*kv-backup[^}]*} 1.*"));

      backups.start("old-image");
      backups.end("old-image", 0, "");
      backups.await("Verified");
      assertNull(backups.status().lastVerifiedId());
      assertNull(backups.status().lastFailure());

      cluster.patchSpec("{\"backup\":{\"target\":{\"url\":\"s3://other\"}}}");
      assertEquals(
          "s3://other has no verified backup yet; the last one is in s3://backups/kv",
          backups.await("NoBackupYet"));
    }
  }

  @Test
  void missingSecretAndStuckPodAreReportedAndACorrectionFreesTheCronJob() throws IOException {
    cluster.create(3, "storage: {size: 1Gi}", TO_S3.replace("url:", "secretName: wrong, url:"));
    try (LiveOperator operator = cluster.startOperator()) {
      String missing = "no backup can start: Secret wrong doesn't exist";
      assertEquals(missing, backups.await("TargetIncomplete", missing));
      assertTrue(backups.events("TargetIncomplete").contains("Warning: " + missing));

      backups.create("apiVersion: v1\nkind: Secret\nmetadata: {name: wrong}");
      backups.start("stuck");
      backups.await("BackupStuck", "Job stuck can't start: Unschedulable");
      assertEquals(List.of("stuck"), backups.names(Job.class));

      cluster.patchSpec("{\"backup\":{\"target\":{\"secretName\":null}}}");
      backups.await("NoBackupYet");
      assertEquals(List.of(), backups.names(Job.class));
      assertEquals(List.of(), backups.pod().getContainers().getFirst().getEnvFrom());
    }
  }

  @Test
  void invalidScheduleKeepsThePreviousAndHibernationSuspendsUntilNodesServe() throws IOException {
    cluster.create(3, "storage: {size: 1Gi}", TO_S3);
    try (LiveOperator operator = cluster.startOperator()) {
      cluster.awaitDesiredState();
      cluster.patchSpec("{\"backup\":{\"schedule\":\"0 25 * * *\"}}");
      String refused = backups.await("ApplyRefused", "spec.schedule: Invalid value");
      cluster.await("Accepted", false);
      assertEquals(List.of("Warning: " + refused), backups.events("ApplyRefused"));
      assertEquals(LiveBackups.NEVER, backups.cronJob().get().getSpec().getSchedule());

      cluster.patchSpec(
          "{\"hibernate\":true,\"backup\":{\"schedule\":\"%s\"}}".formatted(LiveBackups.NEVER));
      backups.await("Hibernating");
      backups.until("no node runs", () -> cluster.names(Pod.class).isEmpty());
      cluster.deafen(true);
      cluster.patchSpec("{\"hibernate\":false}");
      backups.await("Starting");
      assertTrue(backups.cronJob().get().getSpec().getSuspend());

      cluster.deafen(false);
      backups.await("NoBackupYet");
      assertFalse(backups.cronJob().get().getSpec().getSuspend());
    }
  }

  @Test
  void wrongFieldsAreRefusedWithWhatIsAllowed() {
    Map.of(
            "{target: {}}", "either a url",
            "{target: {url: 's3://b', claimName: c}}", "either a url",
            "{target: {url: /backups}}", "url must be like s3://",
            "{target: {claimName: c, serverSideEncryption: AES256}}", "needs a url",
            "{target: {url: 's3://b', kmsKeyId: k}}", "kmsKeyId needs",
            "{target: {url: 's3://b', serverSideEncryption: AES256, kmsKeyId: k}}",
                "kmsKeyId needs",
            "{target: {claimName: data-kv-0}}", "must not be the claim of a node",
            "{target: {claimName: c}, keep: 0}", "keep must be at least 1")
        .forEach(
            (backup, message) -> {
              var refusal =
                  assertThrows(
                      KubernetesClientException.class,
                      () -> cluster.create(3, "storage: {size: 1Gi}", "backup: " + backup));
              assertTrue(refusal.getMessage().contains(message), refusal::getMessage);
            });
    cluster.create(3, "storage: {size: 1Gi}", "backup: {target: {claimName: data-kv-backups}}");
  }

  /** Whether a pod of the cluster's namespace with these labels reaches the admin port. */
  private boolean admits(Map<String, String> labels) {
    return cluster
        .objects(NetworkPolicy.class)
        .flatMap(policy -> policy.getSpec().getIngress().getLast().getFrom().stream())
        .filter(peer -> peer.getNamespaceSelector() == null)
        .anyMatch(
            peer ->
                labels.entrySet().containsAll(peer.getPodSelector().getMatchLabels().entrySet()));
  }

  private String column(K3s.Server server) {
    JsonNode table =
        TableRequests.of(
            server,
            "/apis/kvorum.dev/v1alpha1/namespaces/%s/kvclusters".formatted(cluster.namespace()));
    int column = table.path("columnDefinitions").findValuesAsText("name").indexOf("Backup");
    return table.at("/rows/0/cells/" + column).asText();
  }
}
