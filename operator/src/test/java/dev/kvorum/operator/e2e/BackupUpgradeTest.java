package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.kvorum.operator.api.BackupStatus;
import dev.kvorum.operator.chart.ReleasedFiles;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A release of the last version's chart, with its images and a backup each minute, is upgraded. */
@OnKubernetes
@Tag("backup")
class BackupUpgradeTest {

  @TempDir Path scratch;
  private TestCluster cluster;

  @Test
  void noRequestFailsAndOneCronJobOutlivesTheRelease(TestCluster given) throws Exception {
    cluster = given;
    RunSettings settings = cluster.settings();
    cluster.installation().ownOrSkip();
    assumeFalse(settings.releasedNodeImage().isEmpty(), "E2E_KVNODE_IMAGE_RELEASED names no image");
    cluster.installation().dropSpare();
    Path chart = ReleasedFiles.LAST.extract(scratch).resolve("helm/kvorum");
    try (S3Server s3 = new S3Server(settings, scratch)) {
      BackupJob.prepare(cluster, s3.variables());
      try {
        // The release's CRD comes first, as today's refuses a new cluster with its plain ingress.
        Release.upgrade(chart, released("operator"), List.of("operator.replicas=1"));
        Release.upgrade(
            chart, released("operator"), values(released("kvnode"), released("backup")));
        cluster.awaitSettled();
        awaitBackupAfter(Instant.MIN);
        upgradeUnderLoad();
      } finally {
        Release.uninstall();
      }
      awaitBackupAfter(Instant.now());
      cluster.figure(
          "after helm uninstall: %d CronJob (must be 1), and a backup", cronJobs().size());
      assertEquals(1, cronJobs().size());
    } finally {
      cluster.resource().delete();
      Release.install(settings.operatorImage());
    }
  }

  private void upgradeUnderLoad() throws Exception {
    RunSettings settings = cluster.settings();
    List<String> nodes = cluster.identities();
    TestUser app = new TestUser(cluster, "app");
    app.awaitTokenOtherThan("");
    String token = new TestUser(cluster, "backup").token();
    try (Clients clients = Clients.as(app, scratch)) {
      Release.upgrade(
          Release.CHART,
          settings.operatorImage(),
          values(released("kvnode"), settings.backupImage()));
      Optional<String> ofTheRelease = lastVerifiedId();
      String id =
          Await.found(
              "a Job of the operator's CronJob has reported its backup",
              () -> lastVerifiedId().filter(last -> !ofTheRelease.equals(Optional.of(last))));
      assertEquals(nodes, cluster.identities());
      cluster.figure("the new operator has restarted no node, and made backup %s", id);

      Release.upgrade(
          Release.CHART,
          settings.operatorImage(),
          values(settings.nodeImage(), settings.backupImage()));
      cluster.awaitSettled();
      clients.judge().nothingFailed("chart, operator and nodes upgraded beside backups");
    }
    assertEquals(1, cronJobs().size());
    assertTrue(cronJobs().getFirst().hasOwnerReferenceFor(cluster.now()));
    assertEquals(token, new TestUser(cluster, "backup").token());
  }

  private Optional<String> lastVerifiedId() {
    return Optional.ofNullable(cluster.now().getStatus().backup())
        .map(BackupStatus::lastVerifiedId);
  }

  private void awaitBackupAfter(Instant time) {
    Await.found(
        "the CronJob has made a backup",
        () ->
            cronJobs().stream()
                .findFirst()
                .map(CronJob::getStatus)
                .map(CronJobStatus::getLastSuccessfulTime)
                .filter(last -> Instant.parse(last).isAfter(time)));
  }

  private List<CronJob> cronJobs() {
    return cluster
        .client()
        .resources(CronJob.class)
        .inNamespace(cluster.namespace())
        .list()
        .getItems();
  }

  /** The released images have the repository's prefix and the tag of the node's. */
  private String released(String name) {
    return cluster.settings().releasedNodeImage().replace("/kvnode:", "/" + name + ":");
  }

  private List<String> values(String nodeImage, String backupImage) {
    return List.of(
        "operator.replicas=1",
        "cluster.enabled=true",
        "cluster.name=" + TestCluster.NAME,
        "cluster.namespace=" + cluster.namespace(),
        "cluster.spec.image=" + nodeImage,
        "cluster.spec.storage.size=512Mi",
        "cluster.spec.resources.requests.cpu=50m",
        "cluster.spec.resources.limits.memory=512Mi",
        "cluster.spec.ingress.host=" + cluster.host(),
        "backup.to=s3://backups/kv",
        "backup.secretName=kv-backup",
        "backup.schedule=* * * * *",
        "backup.image=" + backupImage,
        "backup.resources.requests.cpu=10m");
  }
}
