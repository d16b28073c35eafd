package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.chart.ReleasedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
  void cronJobAndUserOfOthersAreLeftAlone() throws IOException {
    backups.create(sample("40-backup-user.yaml").replace("admin: all", "admin: view"));
    backups.create(sample("41-backup-cronjob.yaml"));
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

  private String sample(String file) throws IOException {
    return Files.readString(samples.resolve(file))
        .replace("demo", LiveCluster.NAME)
        .replace("0 2 * * *", LiveBackups.NEVER)
        .replace(
            "restartPolicy:",
            "nodeSelector: {%s: 'true'}\n          restartPolicy:".formatted(FakeKubelet.NOWHERE));
  }
}
