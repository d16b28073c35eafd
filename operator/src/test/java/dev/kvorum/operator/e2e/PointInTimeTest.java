package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.kvorum.operator.ManualPage;
import dev.kvorum.operator.api.BackupStatus;
import dev.kvorum.operator.api.KVCluster;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the manual's guide to increments, with its commands and its schedule: a prefix is deleted
 * by mistake, and comes back.
 */
@OnKubernetes
@Tag("backup")
class PointInTimeTest {

  private static final ManualPage BACKUP = new ManualPage("docs/operate/kubernetes-backup.md");
  private static final ManualPage RESTORE = new ManualPage("docs/operate/kubernetes-restore.md");

  /** The page has only the spec. */
  private static final String APPLY_RESTORE =
      """
      kubectl apply -f - <<END
      apiVersion: kvorum.dev/v1alpha1
      kind: KVRestore
      metadata: {name: undo}
      %s
      END
      """;

  private TestCluster cluster;
  private Terminal terminal;

  @Test
  void aKVRestoreAndANewClusterTakeTheLastPointBeforeATime(TestCluster given, @TempDir Path scratch)
      throws Exception {
    cluster = given;
    try (S3Server s3 = new S3Server(cluster.settings(), scratch)) {
      terminal = new Terminal(cluster, scratch, s3.variables());
      makeTheFullBackup();
      cluster.kv(0, "put", "--keyspace=orders", "open/1", "in an increment");
      Instant point = awaitTheScheduledIncrement();

      Instant mistake = point.plusSeconds(2);
      cluster.kv(0, "delete", "--keyspace=orders", "open/1");
      Instant deleted = Instant.now();
      cluster.kubectl("create", "job", "after-the-mistake", "--from=cronjob/kv-increment");
      awaitPointAfter(deleted);
      getThePrefixBack(mistake, point);

      recoverTheCluster(s3, mistake);
      assertEquals("in an increment", cluster.kv(0, "get", "--keyspace=orders", "open/1").strip());
      assertEquals("in the full backup", cluster.kv(0, "get", "plain").strip());
    }
  }

  private void makeTheFullBackup() throws Exception {
    cluster.applyAnew("{}");
    cluster.awaitSettled();
    // With a history from before the full backup, the first increment has only the changes.
    cluster.kv(0, "keyspaces", "create", "orders", "--history=1h", "--history-keeps=renewals");
    cluster.kv(0, "put", "plain", "in the full backup");
    List<String> blocks = BACKUP.blocks("To S3", "sh");
    terminal.paste(blocks.getFirst());
    cluster.change("{'backup': {'image': '%s'}}".formatted(cluster.settings().backupImage()));
    cluster.awaitSettled();
    terminal.paste(blocks.get(1));
  }

  private Instant awaitTheScheduledIncrement() throws Exception {
    Instant begun = Instant.now();
    terminal.paste(String.join("\n", BACKUP.blocks("Increments", "sh")));
    cluster.awaitSettled();
    cluster.kubectl("wait", "--for=condition=Ready", "kvkeyspace/orders", "--timeout=5m");
    Instant point = awaitPointAfter(begun);
    assertEquals(List.of("default"), cluster.now().getStatus().backup().increments().leftOut());
    cluster.figure(
        "the guide to increments: Ready until the first point of '%s', after %d s",
        cluster.now().getSpec().backup().incrementSchedule(),
        point.getEpochSecond() - begun.getEpochSecond());
    return point;
  }

  /** Returns the point's moment. Until then the cluster has to be Ready, with a current status. */
  private Instant awaitPointAfter(Instant time) {
    return Await.found(
        "an increment",
        () -> {
          KVCluster now = cluster.now();
          isReadyAndCurrent(now);
          return Optional.ofNullable(now.getStatus().backup())
              .map(BackupStatus::newestPointTime)
              .map(Instant::parse)
              .filter(time::isBefore);
        });
  }

  private static void isReadyAndCurrent(KVCluster now) {
    String status = Serialization.asYaml(now.getStatus());
    assertEquals(now.getMetadata().getGeneration(), now.getStatus().observedGeneration(), status);
    assertEquals("True", TestCluster.condition(now, "Ready").orElseThrow().getStatus(), status);
    assertNotEquals(
        Optional.of("LookFailed"),
        TestCluster.condition(now, "Degraded").map(Condition::getReason),
        status);
  }

  private void getThePrefixBack(Instant mistake, Instant point) throws Exception {
    String spec = RESTORE.blocks("To a time", "yaml").getFirst();
    terminal.paste(
        APPLY_RESTORE.formatted(spec.replaceFirst("(?<=before: \")[^\"]+", mistake.toString())));
    assertEquals(
        "the point of " + point + " is restored",
        new TestRestore(cluster, "undo").await("Completed", "Restored"));
    terminal.paste(
        RESTORE
            .blocks("Get a prefix back", "sh")
            .getFirst()
            .replaceFirst("(?<=--before )\\S+", mistake.toString()));
    assertEquals("in an increment", cluster.kv(0, "get", "--keyspace=orders", "open/1").strip());
  }

  private void recoverTheCluster(S3Server s3, Instant mistake) {
    String backup = Serialization.asJson(cluster.now().getSpec().backup());
    cluster.kubectl("delete", "namespace", cluster.namespace(), "--timeout=10m");
    cluster.kubectl("create", "namespace", cluster.namespace());
    BackupJob.prepare(cluster, s3.variables());
    cluster.applyAnew("{'backup': %s, 'restoreFrom': {'before': '%s'}}".formatted(backup, mistake));
    cluster.awaitSettled();
  }
}
