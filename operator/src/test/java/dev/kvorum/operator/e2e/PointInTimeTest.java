package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.operator.api.BackupStatus;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A prefix is deleted by mistake, and comes back from the increments of a schedule. */
@OnKubernetes
@Tag("backup")
class PointInTimeTest {
  private static final String CLUSTER =
      "{'backup': {'incrementSchedule': '* * * * *', 'image': '%s', 'target': {'url': 's3://backups/kv', 'secretName': 'kv-backup'}}%s}";

  private TestCluster cluster;

  @Test
  void aKVRestoreAndANewClusterTakeTheLastPointBeforeATime(TestCluster given, @TempDir Path scratch)
      throws Exception {
    cluster = given;
    try (S3Server s3 = new S3Server(cluster.settings(), scratch)) {
      begin(s3, "");
      cluster.kv(0, "keyspaces", "create", "orders", "--history=1h", "--history-keeps=renewals");
      cluster.kv(0, "put", "plain", "in the full backup");
      cluster.kubectl("create", "job", "full", "--from=cronjob/kv-backup");
      Await.found("the full backup", () -> Optional.ofNullable(status().lastVerifiedId()));
      cluster.kv(0, "put", "--keyspace=orders", "open/1", "in an increment");
      Instant point = awaitIncrement();
      assertEquals(List.of("default"), status().increments().leftOut());
      String mistake = point.plusSeconds(2).toString();
      cluster.kv(0, "delete", "--keyspace=orders", "open/1");
      awaitIncrement();

      String said =
          TestRestore.of(
                  cluster,
                  "undo",
                  "before: '%s', keyspace: orders, into: earlier".formatted(mistake))
              .await("Completed", "Restored");

      assertEquals("the point of " + point + " is restored", said);
      assertEquals("in an increment", cluster.kv(0, "get", "--keyspace=earlier", "open/1").strip());

      cluster.kubectl("delete", "namespace", cluster.namespace(), "--timeout=10m");
      cluster.kubectl("create", "namespace", cluster.namespace());
      begin(s3, ", 'restoreFrom': {'before': '%s'}".formatted(mistake));
      assertEquals("in an increment", cluster.kv(0, "get", "--keyspace=orders", "open/1").strip());
      assertEquals("in the full backup", cluster.kv(0, "get", "plain").strip());
    }
  }

  private void begin(S3Server s3, String more) {
    BackupJob.prepare(cluster, s3.variables());
    cluster.applyAnew(CLUSTER.formatted(cluster.settings().backupImage(), more));
    cluster.awaitSettled();
  }

  /** Returns the moment of the first point from now on. */
  private Instant awaitIncrement() {
    Instant now = Instant.now();
    return Await.found(
        "an increment",
        () ->
            Optional.ofNullable(status().newestPointTime())
                .map(Instant::parse)
                .filter(now::isBefore));
  }

  private BackupStatus status() {
    return cluster.now().getStatus().backup();
  }
}
