package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.operator.api.BackupStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups and restores go on elsewhere when the machine of their pod dies, and stays dead. */
@OnKubernetes
@Tag("backup")
class LostJobMachineTest {
  private static final String CLUSTER =
      "{'replicas': 1, 'replicationFactor': 1, 'backup': {'suspend': true, 'schedule': '* * * * *',"
          + " 'image': '%s', 'target': {'url': 's3://backups/kv', 'secretName': 'kv-backup'}}}";

  private TestCluster cluster;

  @Test
  void aBackupAndARestoreGoOnElsewhere(TestCluster given, @TempDir Path scratch)
      throws IOException {
    cluster = given;
    try (Machine machines = Machine.orSkip();
        S3Server s3 = new S3Server(cluster.settings(), scratch)) {
      BackupJob.prepare(cluster, s3.variables());
      cluster.applyAnew(CLUSTER.formatted(cluster.settings().backupImage()));
      cluster.awaitSettled();
      cluster.kv(0, "put", "greeting", "hello");
      String ofNode = cluster.pods().getFirst().getSpec().getNodeName();
      cluster.kubectl("cordon", ofNode);
      try {
        restoreGoesOn(machines, s3, backupsGoOn(machines, s3));
      } finally {
        cluster.kubectl("uncordon", ofNode);
      }
    }
  }

  private String backupsGoOn(Machine machines, S3Server s3) {
    s3.stall("PUT \\S+\\.ndjson\\.gz\\S*");
    cluster.change("{'backup': {'suspend': false}}");
    long lost = loseMachineOf("backup", machines, s3);

    cluster.awaitCondition("BackedUp", false, "a scheduled backup has not started");
    List<BackupStatus.Backup> two =
        Await.found(
            "the Job and a later one have made a backup",
            () ->
                Optional.ofNullable(cluster.now().getStatus().backup().latest())
                    .filter(all -> all.size() > 1));
    cluster.figure(
        "two backups are verified %d s after the machine of the first was lost",
        secondsSince(lost));
    cluster.change("{'backup': {'suspend': true}}");
    machines.mend();
    cluster.kubectl("wait", "--for=condition=Ready", "nodes", "--all", "--timeout=5m");
    return two.getFirst().id();
  }

  private void restoreGoesOn(Machine machines, S3Server s3, String backup) {
    s3.stall("GET \\S+/" + backup + "/\\S+\\.ndjson\\.gz\\S*");
    var restore = TestRestore.create(cluster, "again", backup, "keyspace: default, into: again");
    long lost = loseMachineOf("restore", machines, s3);

    restore.await("Completed", "Restored");
    assertEquals("hello", cluster.kv(0, "get", "--keyspace=again", "greeting").strip());
    cluster.figure("a restore is completed %d s after its machine was lost", secondsSince(lost));
  }

  private long loseMachineOf(String component, Machine machines, S3Server s3) {
    s3.awaitStall();
    machines.loseNode(
        cluster
            .kubectl(
                "get",
                "pods",
                "-l",
                "app.kubernetes.io/component=" + component,
                "-o",
                "jsonpath={.items[0].spec.nodeName}")
            .strip());
    s3.passAll();
    return System.nanoTime();
  }

  private static long secondsSince(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos).toSeconds();
  }
}
