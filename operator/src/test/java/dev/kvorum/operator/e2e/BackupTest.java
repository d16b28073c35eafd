package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.operator.Time;
import io.fabric8.kubernetes.api.model.EmptyDirVolumeSource;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Jobs for backups and restores that are killed or fail, with a closed cluster and a real S3
 * server.
 */
@OnKubernetes
@Tag("backup")
class BackupTest {

  private static final String PART = "\\S+\\.ndjson\\.gz";
  private static final String MANIFEST = "manifest.json";
  private static final String MARK = "verified.json";
  private static final Pattern DROP_ADVICE = Pattern.compile("kv (keyspaces drop \\d+ --yes)");
  private static final int KEYS = 20;

  /**
   * @param request to S3 that a backup sends in this phase
   */
  private record Phase(String name, String request) {}

  private static final List<Phase> PHASES =
      List.of(
          new Phase("before the cut", "GET \\S+list-type"),
          new Phase("while it writes parts", "PUT " + PART),
          new Phase("before the manifest", "PUT \\S+" + MANIFEST),
          new Phase("while it reads back", "GET " + PART),
          new Phase("before the mark", "PUT \\S+" + MARK));

  @TempDir Path scratch;
  private TestCluster cluster;
  private S3Server s3;
  private TestUser user;
  private String token;
  private List<String> backedUp;

  @AfterEach
  void stopS3() throws IOException {
    if (s3 != null) {
      s3.close();
    }
  }

  @Test
  void killedBackupIsNotVerifiedAndItsJobMakesAnother(TestCluster given) throws IOException {
    begin(given);
    assertComplete(BackupJob.nightly(cluster));
    for (Phase phase : PHASES) {
      long before = s3.count(MARK);
      BackupJob job = killAt(phase.request(), BackupJob.nightly(cluster));
      BackupJob.Ended ended = job.awaitEnd();
      assertTrue(ended.isComplete(), ended.log());
      long made = s3.count(MARK) - before;
      cluster.figure("killed %s: verified backups of the Job %d (must be 1)", phase.name(), made);
      assertEquals(1, made);
    }
    Job keepingOne = BackupJob.nightly(cluster);
    BackupJob.container(keepingOne).getArgs().replaceAll(word -> word.equals("14") ? "1" : word);
    assertTrue(killAt("DELETE " + PART, keepingOne).awaitEnd().isComplete());
    cluster.figure("killed while --keep 1 deletes: backups %d (must be 1)", s3.count(MANIFEST));
    assertEquals(1, s3.count(MANIFEST));
    assertComplete(BackupJob.kv(cluster, "backup verify latest --in s3://backups/kv"));
  }

  @Test
  void fullTargetFailsTheJobWithTheReason(TestCluster given) throws IOException {
    begin(given);
    // The volume has room for one page, and a part and the manifest need one each.
    Job job = BackupJob.kv(cluster, "backup create --to /target");
    var volume = new EmptyDirVolumeSource("Memory", new Quantity("4Ki"));
    job.getSpec()
        .getTemplate()
        .getSpec()
        .getVolumes()
        .add(new VolumeBuilder().withName("target").withEmptyDir(volume).build());
    BackupJob.container(job)
        .getVolumeMounts()
        .add(new VolumeMountBuilder().withName("target").withMountPath("/target").build());
    assertFails(job, "No space left on device");
    cluster.figure("a full target: the Job fails, and names the cause");
  }

  @Test
  void killedRestoreLeavesTheKeyspaceAsItWas(TestCluster given) throws IOException {
    begin(given);
    assertComplete(BackupJob.nightly(cluster));
    List<String> later = write("later");
    assertFalse(killAt("GET " + PART, BackupJob.restore(cluster)).awaitEnd().isComplete());
    assertEquals(List.of(), missing(later));

    assertTrue(dropAsAdvised(assertFails(BackupJob.restore(cluster), "or was killed")));
    assertComplete(BackupJob.restore(cluster));
    assertEquals(List.of(), missing(backedUp));
    assertEquals(later, missing(later));
    cluster.figure("a killed restore changes no key, and the next one replaces the keyspace");
  }

  @Test
  void volumesOfStoppedNodesAreSalvagedAndRestoredTogether(TestCluster given) throws IOException {
    begin(given);
    cluster.change("{'hibernate': true}");
    cluster.kubectl("wait", "--for=delete", "pod", "-l", "kvorum.dev/cluster=kv", "--timeout=10m");
    List<String> ids = new ArrayList<>();
    for (int node : List.of(0, 2)) {
      String log = assertComplete(BackupJob.salvage(cluster, node));
      ids.add(log.replaceFirst("(?s).*backup (\\S+) is verified.*", "$1"));
    }
    cluster.change("{'hibernate': false}");
    cluster.awaitSettled();
    List<String> later = write("later");
    assertFails(BackupJob.restore(cluster), "several salvaged disks");
    String restore = "backup restore %s --in s3://backups/kv --replace";
    assertComplete(BackupJob.kv(cluster, restore.formatted(String.join(" ", ids))));
    assertEquals(List.of(), missing(backedUp));
    assertEquals(later, missing(later));
    cluster.figure("two salvaged volumes have all keys");
  }

  @Test
  void noWriteIsLostWhileKeyspacesAreReplacedUnderChaos(TestCluster given) throws IOException {
    begin(given);
    assertComplete(BackupJob.nightly(cluster));
    assertComplete(BackupJob.kv(cluster, "keyspaces create chaos --shards 1"));
    Duration duration = Duration.ofSeconds(cluster.settings().isLong() ? 300 : 100);
    Map<String, String> aim = Map.of("KEYSPACE", "chaos", "KILLS", "random", "INTERVAL", "20s");
    var chaos =
        ChaosJob.beginClosed(cluster, "chaos", ChaosJobTest.settings(cluster, duration, aim));
    chaos.awaitLoad();
    long end = System.nanoTime() + duration.toNanos();
    var writes = CompletableFuture.supplyAsync(() -> writeUntil(end), Thread::startVirtualThread);
    int tried = 0;
    int replaced = 0;
    for (; System.nanoTime() - end < 0; tried++) {
      replaced += restore() ? 1 : 0;
    }
    List<String> acknowledged = writes.join();
    assertEquals(0, chaos.awaitEnd(duration), chaos::report);
    cluster.awaitSettled();
    // The last restore may have left its keyspace behind. The next one then says how to drop it.
    boolean isRestoredAtOnce = restore();
    assertTrue(isRestoredAtOnce || restore(), "a restore works again after the chaos");

    assertEquals(List.of(), missing(backedUp));
    List<String> lost = missing(acknowledged);
    for (String id : replacedKeyspaces()) {
      assertComplete(BackupJob.kv(cluster, "keyspaces undrop %s --replace".formatted(id)));
      lost = missing(lost);
    }
    cluster.figure(
        "%d of %d restores with --replace under chaos: lost writes %d (must be 0) of %d",
        replaced, tried, lost.size(), acknowledged.size());
    assertEquals(List.of(), lost);
    assertTrue(replaced > 0 && acknowledged.size() > KEYS, "too little happened to prove it");
  }

  /** A cluster like that of the closed sample, with some keys, and an empty bucket. */
  private void begin(TestCluster given) throws IOException {
    cluster = given;
    s3 = new S3Server(cluster.settings(), scratch);
    cluster.apply(
        """
        {'tls': {'nodes': 'Required'}, 'access': {'mode': 'Enforced'},
         'backup': {'suspend': true, 'target': {'url': 's3://backups/kv', 'secretName': 'kv-backup'}}}
        """);
    cluster.awaitSettled();
    BackupJob.prepare(cluster, s3.variables());
    new TestUser(cluster, "backup").awaitTokenOtherThan("");
    user = TestUser.create(cluster, "app-" + System.nanoTime(), TestUser.WRITER);
    token = user.token();
    backedUp = write("backed-up");
  }

  private BackupJob killAt(String request, Job manifest) {
    s3.stall(request);
    BackupJob job = BackupJob.beginKillable(cluster, manifest);
    s3.awaitStall();
    job.kill();
    s3.passAll();
    return job;
  }

  /** Returns whether the restore is complete. If it names the rest of a killed one, drops that. */
  private boolean restore() throws IOException {
    BackupJob.Ended ended = BackupJob.begin(cluster, BackupJob.restore(cluster)).awaitEnd();
    if (!ended.isComplete()) {
      cluster.figure("a restore failed: %s", ended.log().strip().replaceAll("\\s*\n\\s*", " | "));
    }
    dropAsAdvised(ended.log());
    return ended.isComplete();
  }

  /** Returns whether the log has such advice. */
  private boolean dropAsAdvised(String log) throws IOException {
    Matcher advice = DROP_ADVICE.matcher(log);
    if (!advice.find()) {
      return false;
    }
    BackupJob.begin(cluster, BackupJob.kv(cluster, advice.group(1))).awaitEnd();
    return true;
  }

  private List<String> replacedKeyspaces() throws IOException {
    String json = assertComplete(BackupJob.kv(cluster, "keyspaces list --json"));
    return Serialization.jsonMapper()
        .readTree(json)
        .valueStream()
        .filter(keyspace -> keyspace.path("name").asText().startsWith("default~"))
        .map(keyspace -> keyspace.path("id"))
        .map(JsonNode::asText)
        .toList();
  }

  private String assertComplete(Job job) {
    BackupJob.Ended ended = BackupJob.begin(cluster, job).awaitEnd();
    assertTrue(ended.isComplete(), ended.log());
    return ended.log();
  }

  private String assertFails(Job job, String words) {
    BackupJob.Ended ended = BackupJob.begin(cluster, job).awaitEnd();
    assertFalse(ended.isComplete(), ended.log());
    assertTrue(ended.log().contains(words), ended.log());
    return ended.log();
  }

  /** Repeats each write until it succeeds, since the ingress may not know the cluster yet. */
  private List<String> write(String prefix) {
    List<String> paths = IntStream.range(0, KEYS).mapToObj(_ -> newPath(prefix)).toList();
    paths.forEach(path -> awaitStatus("PUT", path, 200, 201, 204));
    return paths;
  }

  /** Writes new keys, each once, and returns those that were acknowledged. */
  private List<String> writeUntil(long endNanos) {
    List<String> acknowledged = new ArrayList<>();
    while (System.nanoTime() - endNanos < 0) {
      String path = newPath("beside");
      if (user.status(token, "PUT", path) == 201) {
        acknowledged.add(path);
      }
      Time.pass(Duration.ofMillis(50));
    }
    return acknowledged;
  }

  private List<String> missing(List<String> paths) {
    return paths.stream().filter(path -> awaitStatus("GET", path, 200, 404) == 404).toList();
  }

  private int awaitStatus(String method, String path, Integer... accepted) {
    return Await.found(
        method + " " + path + " is answered",
        () -> Optional.of(user.status(token, method, path)).filter(List.of(accepted)::contains));
  }

  private static String newPath(String prefix) {
    return "/kv/default/" + prefix + "/" + System.nanoTime();
  }
}
