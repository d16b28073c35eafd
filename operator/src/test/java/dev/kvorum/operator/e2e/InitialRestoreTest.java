package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The drill of {@code spec.restoreFrom}: a namespace is lost while an application goes on. */
@OnKubernetes
@Tag("backup")
class InitialRestoreTest {
  private static final String CLUSTER =
      "{'backup': {'suspend': true, 'image': '%s', 'target': {'url': 's3://backups/kv', 'secretName': 'kv-backup'}}%s}";

  private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
  private final Queue<String> refusals = new ConcurrentLinkedQueue<>();
  private TestCluster cluster;

  @Test
  void allKeysAreBackAndNoWriteOfTheApplicationIsLost(TestCluster given, @TempDir Path scratch)
      throws Exception {
    cluster = given;
    try (S3Server s3 = new S3Server(cluster.settings(), scratch)) {
      var keys = new Keys(cluster);
      String backup = backUp(s3, keys);
      cluster.kubectl("delete", "namespace", cluster.namespace(), "--timeout=10m");

      var application = new FutureTask<>(this::runApplication);
      Thread thread = Thread.ofPlatform().daemon().start(application);
      try {
        cluster.kubectl("create", "namespace", cluster.namespace());
        apply(", 'restoreFrom': {'backup': '20200101T000000Z-0000'}");
        isDescribed("Secret kv-backup doesn't exist");
        BackupJob.prepare(cluster, s3.variables());
        isDescribed("has no backup 20200101T000000Z-0000");
        cluster.change(
            "{'restoreFrom': {'backup': 'latest', 'target': {'url': 's3://none/kv', 'secretName': 'kv-backup'}}}");
        isDescribed("NoSuchBucket");
        assertTrue(
            cluster.exec(0, "sh", "-c", "kv status || true").contains("refuses all clients"));
        assertEquals(List.of(), List.copyOf(acknowledged));

        cluster.change("{'restoreFrom': {'target': null}}");
        Duration taken = cluster.awaitSettled();
        application.get();
        cluster.figure(
            "the drill: ready %d s after the spec was right; %d requests got 503 before",
            taken.toSeconds(), refusals.size());
      } finally {
        thread.interrupt();
      }
      assertEquals(backup, cluster.now().getStatus().initialBackup());
      assertTrue(refusals.stream().anyMatch(each -> each.contains("being restored")));
      keys.areThere(50);
      assertEquals("of orders", cluster.kv(0, "get", "--keyspace=orders", "a").strip());
      String written = cluster.kv(0, "scan", "--prefix=application/");
      acknowledged.forEach(key -> assertTrue(written.contains(key), key));

      cluster.kubectl("delete", "namespace", cluster.namespace(), "--timeout=10m");
      cluster.kubectl("create", "namespace", cluster.namespace());
      BackupJob.prepare(cluster, s3.variables());
      apply(", 'replicas': 1, 'replicationFactor': 1, 'restoreFrom': {'backup': 'latest'}");
      cluster.awaitSettled();
      assertEquals("of orders", cluster.kv(0, "get", "--keyspace=orders", "a").strip());
      cluster.figure("a cluster of one node has begun with the backup of three");
    }
  }

  private String backUp(S3Server s3, Keys keys) {
    BackupJob.prepare(cluster, s3.variables());
    apply("");
    cluster.awaitSettled();
    keys.write(50);
    cluster.kv(0, "put", "before", "the loss");
    cluster.kv(0, "keyspaces", "create", "orders");
    cluster.kv(0, "put", "--keyspace=orders", "a", "of orders");
    cluster.kubectl("create", "job", "first", "--from=cronjob/kv-backup");
    return Await.found(
        "the status lists the backup",
        () ->
            Optional.ofNullable(cluster.now().getStatus().backup().latest())
                .map(all -> all.getFirst().id()));
  }

  private void apply(String more) {
    cluster.applyAnew(CLUSTER.formatted(cluster.settings().backupImage(), more));
  }

  private void isDescribed(String cause) {
    cluster.awaitCondition("Ready", false, cause);
    assertTrue(cluster.kubectl("describe", "kv", TestCluster.NAME).contains(cause));
  }

  /** Reads a key of the backup and writes new ones, until twenty writes are acknowledged. */
  private Void runApplication() throws IOException, InterruptedException {
    for (int i = 1000; acknowledged.size() < 20; i++) {
      String key = "application/" + i;
      if (curl(key, "-XPUT", "-dx").endsWith("201")) {
        acknowledged.add(key);
      }
      String read = curl("before", "-XGET", "-g");
      // The ingress has its own 404 while it doesn't know the cluster.
      if (read.contains("urn:kvorum:problem")) {
        assertTrue(read.endsWith("503"), read);
        refusals.add(read);
      }
      Thread.sleep(Duration.ofMillis(200));
    }
    return null;
  }

  private String curl(String key, String method, String option)
      throws IOException, InterruptedException {
    return Command.run(
            List.of(
                "curl",
                "-s",
                "-w%{http_code}",
                "-HHost: " + cluster.host(),
                method,
                option,
                cluster.settings().ingress() + "/kv/default/" + key))
        .strip();
  }
}
