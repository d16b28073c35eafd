package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.chart.ReleasedFiles;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** {@code spec.backup} meets a CronJob and a KVUser that exist already. */
@ExtendWith(K3s.class)
class BackupTakeoverLiveTest {

  private static final String BACKUP =
      "{\"backup\":{\"schedule\":\"%s\",\"target\":{\"url\":\"s3://backups/kv\"}}}";

  private LiveCluster cluster;
  private LiveBackups backups;
  private Path samples;

  @BeforeEach
  void begin(LiveCluster given, @TempDir Path scratch) throws Exception {
    cluster = given;
    backups = new LiveBackups(given);
    samples = ReleasedFiles.SECOND.extract(scratch).resolve("manifests");
    cluster.create(3, "storage: {size: 1Gi}", "access: {mode: Observe}");
  }

  @Test
  void cronJobOfTheReleasedSampleIsReplacedAfterItsBackupAndItsUserStays() throws IOException {
    backups.create(sample("40-backup-user.yaml"));
    backups.create(sample("41-backup-cronjob.yaml"));
    try (LiveOperator operator = cluster.startOperator()) {
      cluster.awaitDesiredState();
      String token = backups.awaitToken("backup");
      assertTrue(cluster.condition("BackedUp").isEmpty());

      cluster.patchSpec(BACKUP.formatted("nightly"));
      backups.await("ApplyRefused", "spec.schedule");
      assertEquals(List.of(), backups.cronJob().require().getMetadata().getOwnerReferences());

      runAsIfScheduled("nightly");
      cluster.patchSpec(BACKUP.formatted(LiveBackups.NEVER));
      backups.await("NoBackupYet");
      assertFalse(backups.isOwned(backups.cronJob()), "its backup runs");

      backups.end("nightly", 0, "");
      backups.until("the CronJob is the cluster's", () -> backups.isOwned(backups.cronJob()));
      backups.await("Verified");
      assertEquals(List.of(LiveBackups.NAME), backups.names(CronJob.class));
      assertEquals(List.of(), backups.pod().getContainers().getFirst().getEnvFrom());

      cluster.patchSpec("{\"backup\":null}");
      backups.until("the condition is gone", () -> cluster.condition("BackedUp").isEmpty());
      assertEquals(List.of(), backups.names(CronJob.class));
      assertEquals(List.of("backup"), backups.names(KVUser.class));
      assertEquals(token, backups.awaitToken("backup"));
    }
  }

  @Test
  void cronJobAndUserOfOthersAreLeftAlone() throws IOException {
    backups.create(sample("40-backup-user.yaml").replace("admin: all", "admin: view"));
    backups.create(sample("41-backup-cronjob.yaml").replace("kvorum-backup", "postgres"));
    cluster.patchSpec(BACKUP.formatted(LiveBackups.NEVER));
    try (LiveOperator operator = cluster.startOperator()) {
      backups.await("NameTaken", "CronJob kv-backup exists");
      assertNull(backups.status().cronJob());
      assertFalse(backups.isOwned(backups.cronJob()));

      backups.cronJob().delete();
      backups.until("the CronJob is the cluster's", () -> backups.status().cronJob() != null);
      backups.await("NameTaken", "KVUser backup manages");
      assertEquals(List.of("backup"), backups.names(KVUser.class));
    }
  }

  /** The CronJob's controller lists only the Jobs that it has made itself as active. */
  private void runAsIfScheduled(String name) {
    Job job = backups.start(name);
    backups.report(name, Map.of("phase", "Running"));
    ObjectReference active =
        new ObjectReferenceBuilder()
            .withNamespace(cluster.namespace())
            .withName(name)
            .withUid(job.getMetadata().getUid())
            .build();
    backups
        .cronJob()
        .editStatus(each -> each.edit().editOrNewStatus().withActive(active).endStatus().build());
  }

  private String sample(String file) throws IOException {
    return Files.readString(samples.resolve(file))
        .replace("demo", LiveCluster.NAME)
        .replace("0 2 * * *", LiveBackups.NEVER)
        .replace(
            "restartPolicy:",
            "nodeSelector: {%s: 'true'}\n          restartPolicy:".formatted(FakeKubelet.NOWHERE));
  }
}
