package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.operator.api.KVKeyspace;
import dev.kvorum.operator.api.KVRestoreStatus.PrefixKeys;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * KVRestores of a closed cluster with Raft and leaderless keyspaces, from encrypted backups in S3.
 */
@OnKubernetes
@Tag("backup")
class RestoreDrillTest {

  private static final String CLUSTER =
      "{'tls': {'nodes': 'Required'}, 'access': {'mode': 'Enforced'}, 'backup': {'keep': 1,"
          + " 'suspend': true, 'image': '%s', 'target': {'url': 's3://backups/kv', 'secretName': 's3'}}}";

  private static final Map<String, String> MANAGED =
      Map.of("orders", "shards: 2, engine: lmdb", "carts", "shards: 2, mode: leaderless");

  /** No KVKeyspace names {@code notes}, so the new cluster lacks it. */
  private static final List<String> KEYSPACES = List.of("carts", "default", "notes", "orders");

  private static final int KEYS = 200;

  @TempDir Path scratch;
  private TestCluster cluster;
  private S3Server s3;
  private String backup;
  private Map<String, String> backedUp;

  @AfterEach
  void stopS3() throws IOException {
    if (s3 != null) {
      s3.close();
    }
  }

  /** One test, since each step needs the cluster of the step before. */
  @Test
  void allKeysAreBackAfterTheNamespaceWasDeleted(TestCluster given) throws IOException {
    backup = begin(given);
    backedUp = contents();
    backedUp.forEach((name, rows) -> assertEquals(KEYS, rows.lines().count(), name + ": " + rows));
    loseTheNamespaceAndRestore();

    KEYSPACES.forEach(name -> cluster.kv(0, "put", "--keyspace=" + name, "k1", "newer"));
    Map<String, String> newer = contents();
    new TestRestore(cluster, "drill").delete();
    TestRestore.create(cluster, "drill", backup, "").await("Completed", "AlreadyRestored");
    var refused = TestRestore.create(cluster, "undo", backup, "");
    restoreFromWrongPlaces();
    String ids = refused.await("Refused", "Refused").replaceFirst(".*'(replace: .*)'", "$1");
    assertEquals(newer, contents());
    cluster.figure("applied again, refused, or with a wrong bucket, Secret or id: no key changes");

    backUp("of-the-new-cluster");
    assertEquals(2, s3.count("manifest.json"), "keep: 1 counts each cluster's own backups");
    refused.delete();
    replaceWithAKill(ids);
    getAPrefixBack();
  }

  private void getAPrefixBack() {
    cluster.kv(0, "delete", "--keyspace=orders", "--prefix=k19", "--yes");
    cluster.kv(0, "put", "--keyspace=orders", "k190", "newer");
    String spec = "keyspace: orders, prefix: k19";
    var dry = TestRestore.create(cluster, "count", backup, spec + ", dryRun: true");
    dry.await("Completed", "DryRun");
    var copy = TestRestore.create(cluster, "copy", backup, spec);
    copy.await("Completed", "Restored");

    assertEquals(new PrefixKeys(10L, 1L, 0L), dry.status().prefixKeys());
    assertEquals(dry.status().prefixKeys(), copy.status().prefixKeys());
    assertEquals("orders191", cluster.kv(0, "get", "--keyspace=orders", "k191").strip());
    assertEquals("newer", cluster.kv(0, "get", "--keyspace=orders", "k190").strip());
    cluster.figure("a deleted prefix is copied back, and a key that was written since stays");
  }

  private void loseTheNamespaceAndRestore() {
    String lostCluster = cluster.now().getStatus().clusterId();
    cluster.kubectl("delete", "namespace", cluster.namespace(), "--timeout=10m");
    long begun = System.nanoTime();
    cluster.kubectl("create", "namespace", cluster.namespace());
    var restore = TestRestore.create(cluster, "drill", backup, "");
    applyManifests();
    restore.await("Completed", "Restored");
    Duration taken = Duration.ofNanos(System.nanoTime() - begun);

    assertNotEquals(lostCluster, cluster.now().getStatus().clusterId());
    assertEquals(backedUp, contents());
    awaitManaged();
    cluster.figure(
        "the drill: %s keys of %s keyspaces are back %d s after kubectl apply",
        restore.status().keysLoaded(), restore.status().keyspacesRestored(), taken.toSeconds());
  }

  private void restoreFromWrongPlaces() {
    secret("wrong", Map.of("AWS_SECRET_ACCESS_KEY", "another"));
    TestRestore.create(cluster, "bucket", backup, "target: {url: 's3://none/kv', secretName: s3}")
        .awaitDescribed("NoSuchBucket")
        .delete();
    TestRestore.create(
            cluster, "access", backup, "target: {url: 's3://backups/kv', secretName: wrong}")
        .awaitDescribed("SignatureDoesNotMatch")
        .delete();
    TestRestore.create(cluster, "id", "20200101T000000Z-0000", "")
        .awaitDescribed("has no backup 20200101T000000Z-0000")
        .await("Failed", "Failed");
  }

  private void replaceWithAKill(String ids) {
    // The first keyspace is read only once, into a keyspace that exists by then.
    s3.stall("GET \\S+/carts/\\S+\\.ndjson\\.gz\\S*");
    var restore = TestRestore.create(cluster, "undo", backup, ids);
    s3.awaitStall();
    cluster.kubectl(
        "delete",
        "pod",
        "-l",
        "job-name=" + restore.status().jobName(),
        "--grace-period=0",
        "--force");
    s3.passAll();
    restore.await("Completed", "Restored");
    assertEquals(backedUp, contents());
    awaitManaged();

    TestRestore.create(cluster, "renamed", backup, ids).await("Refused", "Refused");
    cluster.figure("the ids of a refusal replace all keyspaces once, although the pod is killed");
  }

  /** Starts a cluster with keys in all keyspaces, and returns the id of its backup. */
  private String begin(TestCluster given) throws IOException {
    cluster = given;
    s3 = new S3Server(cluster.settings(), scratch);
    applyManifests();
    awaitManaged();
    cluster.kv(0, "keyspaces", "create", "notes");
    for (String name : KEYSPACES) {
      cluster.exec(
          0,
          "bash",
          "-c",
          "for i in $(seq %d); do echo '{\"key\":\"k'$i'\",\"value\":\"%s'$i'\"}'; done > /tmp/rows.ndjson && kv import --keyspace %2$s /tmp/rows.ndjson"
              .formatted(KEYS, name));
    }
    return backUp("first");
  }

  private void applyManifests() {
    cluster.applyAnew(CLUSTER.formatted(cluster.settings().backupImage()));
    MANAGED.forEach(
        (name, spec) ->
            cluster
                .client()
                .resource(
                    """
                    apiVersion: kvorum.dev/v1alpha1
                    kind: KVKeyspace
                    metadata: {name: %s, namespace: %s}
                    spec: {cluster: kv, %s}
                    """
                        .formatted(name, cluster.namespace(), spec))
                .create());
    secret("s3", Map.of());
  }

  private void secret(String name, Map<String, String> changes) {
    var variables = new HashMap<>(s3.variables());
    variables.put("KV_BACKUP_KEY", "5f".repeat(32));
    variables.putAll(changes);
    cluster
        .client()
        .resource(
            new SecretBuilder()
                .withNewMetadata()
                .withNamespace(cluster.namespace())
                .withName(name)
                .endMetadata()
                .withStringData(variables)
                .build())
        .create();
  }

  /** Waits until each KVKeyspace is ready, with the id that its keyspace has now. */
  private void awaitManaged() {
    cluster.awaitSettled();
    for (String name : MANAGED.keySet()) {
      cluster.kubectl("wait", "--for=condition=Ready", "kvkeyspace/" + name, "--timeout=10m");
      Await.until(
          "KVKeyspace " + name + " has its keyspace's id",
          Await.LONG,
          () -> {
            String id =
                cluster
                    .client()
                    .resources(KVKeyspace.class)
                    .inNamespace(cluster.namespace())
                    .withName(name)
                    .get()
                    .getStatus()
                    .id();
            return Optional.of(cluster.kv(0, "keyspaces", "list", "--json"))
                .filter(
                    json ->
                        Serialization.unmarshal(json, JsonNode.class)
                            .valueStream()
                            .noneMatch(
                                each ->
                                    each.path("name").asText().equals(name)
                                        && each.path("id").asText().equals(id)));
          });
    }
  }

  private String backUp(String job) {
    cluster.kubectl("wait", "--for=create", "cronjob/kv-backup", "--timeout=10m");
    cluster.kubectl("create", "job", job, "--from=cronjob/kv-backup");
    BackupJob.Ended ended = new BackupJob(cluster, job).awaitEnd();
    assertTrue(ended.isComplete(), ended.log());
    return ended.log().replaceFirst("(?s).*backup (\\S+) is verified.*", "$1");
  }

  /** By keyspace, its keys and values. */
  private Map<String, String> contents() {
    var contents = new TreeMap<String, String>();
    KEYSPACES.forEach(name -> contents.put(name, cluster.kv(0, "scan", "--keyspace=" + name)));
    return contents;
  }
}
