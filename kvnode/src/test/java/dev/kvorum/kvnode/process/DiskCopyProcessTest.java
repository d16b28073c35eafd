package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.kvnode.engine.disk.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes that start from a copy of a data directory, which was made while its node ran. */
@Tag("process")
@Timeout(900)
class DiskCopyProcessTest {

  /** With such a step of the running time, no copy is recognized by its age. */
  private static final int HOUR_SECONDS = 3600;

  private static final int KEYS_IN_ALL_SHARDS = 20;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @AutoClose private ProcessCluster cluster;

  @Test
  void aSnapshotFormsNoMajorityWithANodeThatHasMissedAWrite() throws Exception {
    start(1);
    String id = cluster.awaitStatus(2).path("nodeId").asText();
    Path snapshot = copyOf(2, folder.resolve("snapshot"));
    // The second copy of node.json may be one write ahead of the first.
    long later = shown(snapshot).max().orElseThrow() + 3;
    for (int node = 0; node < 2; node++) {
      Path data = cluster.data(node);
      ProcessCluster.await(
          "node " + node + " has noted a later state",
          () -> peerTimes(data).path(id).path("seen").asLong() > later);
    }
    cluster.kill(1);
    put("k");
    cluster.killAll();

    putBack(snapshot, 2);
    cluster.start(1);
    cluster.start(2);

    cluster.awaitStatus(1);
    ProcessCluster.await(
        "the copy is refused, or serves",
        () -> detailOf(2).contains("that disk is an old copy") || cluster.isReady(2));
    assertEquals(503, get(1, "k"));
    awaitWarning(1, "KvorumDiskOutdated", "kv backup salvage");
    cluster.revive(0);
    ProcessCluster.await("the copy is given up", () -> !cluster.isRunning(2));
    assertTrue(Files.exists(cluster.data(2).resolve("outdated")));
    ProcessCluster.await("the write is there", () -> get(1, "k") == 200);
  }

  @Test
  @Tag("slow")
  void aRecentSnapshotThatALeaderProvesOldWaitsAndCanBeSalvaged() throws Exception {
    start(HOUR_SECONDS);
    put("before");
    awaitApplied(2, "before");
    Path snapshot = copyOf(2, folder.resolve("snapshot"));
    // Only another node that leads a shard remembers what node 2 has acknowledged there.
    for (int key = 0; key < KEYS_IN_ALL_SHARDS; key++) {
      put("k" + key);
      awaitApplied(2, "k" + key);
    }
    cluster.kill(2);

    putBack(snapshot, 2);
    for (int start = 0; start < 2; start++) {
      cluster.start(2);
      ProcessCluster.await("node 2 waits", () -> detailOf(2).contains("waits to be re-added"));
      assertEquals(503, get(2, "before"));
      cluster.stop(2);
    }

    ProcessCluster.await("the others serve", () -> get(0, "k0") == 200);
    String salvaged = folder.resolve("salvaged").toString();
    var kv = new KvRunner(cluster, 0);
    kv.run(
        0,
        "backup",
        "salvage",
        "--data=" + cluster.data(2),
        "--scratch=" + folder.resolve("scratch"),
        "--to=" + salvaged);
    assertTrue(kv.run(0, "backup", "cat", "latest", "--in=" + salvaged).out().contains("before"));
  }

  @Test
  @Tag("slow")
  void replicasWithTwoHistoriesStopAndTheStatusNamesTheSalvage() throws Exception {
    start(HOUR_SECONDS);
    Path snapshot = copyOf(2, folder.resolve("snapshot"));
    cluster.kill(1);
    put("k");
    awaitApplied(0, "k");
    cluster.pause(0);
    cluster.kill(2);
    putBack(snapshot, 2);
    cluster.start(1);
    cluster.revive(2);
    ProcessCluster.await(
        "the copy has outvoted the write", () -> cluster.isReady(1) && get(1, "k") == 404);
    put(1, "k", "of the second history");

    cluster.resume(0);

    awaitWarning(1, "KvorumReplicasContradict", "kv backup salvage");
    for (int node = 0; node < cluster.size(); node++) {
      int asked = node;
      ProcessCluster.await("the shard has stopped", () -> get(asked, "k") == 503);
      assertTrue(cluster.isRunning(node));
    }
  }

  @Test
  @Tag("slow")
  void aCloneEndsAndTheStatusNamesBothAddresses() throws Exception {
    start(HOUR_SECONDS);
    copyOf(2, cluster.data(3));

    int clone = cluster.add();

    ProcessCluster.await("the clone is given up", () -> !cluster.isRunning(clone));
    awaitWarning(0, "KvorumNodeCloned", ":" + cluster.peerPort(clone), ":" + cluster.peerPort(2));
    assertTrue(Files.exists(cluster.data(clone).resolve("outdated")));
    assertFalse(Files.readString(folder.resolve("node2.log")).contains("suspended"));
    cluster.kill(1);
    put("needs-the-original");
  }

  private void start(int stepSeconds) throws IOException {
    cluster =
        ProcessCluster.of(
            arguments -> {
              ProcessBuilder node = PackagedNode.command(arguments);
              node.environment()
                  .put("JAVA_TOOL_OPTIONS", "-Dkvorum.test.runningTimeStepSeconds=" + stepSeconds);
              return node;
            },
            folder,
            3);
    cluster.startAll();
    cluster.awaitReady();
    cluster.awaitNewestLevel();
    for (int node = 0; node < cluster.size(); node++) {
      Path data = cluster.data(node);
      ProcessCluster.await(
          "the nodes show their running times",
          () -> shown(data).filter(seconds -> seconds > 0).count() == 2);
    }
  }

  private Path copyOf(int node, Path copy) throws Exception {
    cluster.pause(node);
    assertEquals(
        0,
        new ProcessBuilder("cp", "-R", cluster.data(node).toString(), copy.toString())
            .start()
            .waitFor());
    cluster.resume(node);
    return copy;
  }

  private void putBack(Path snapshot, int node) throws IOException {
    Directories.delete(cluster.data(node));
    Files.move(snapshot, cluster.data(node));
  }

  private static LongStream shown(Path data) {
    return peerTimes(data).findValues("shown").stream().mapToLong(JsonNode::asLong);
  }

  private static JsonNode peerTimes(Path data) {
    try {
      return new ObjectMapper().readTree(data.resolve("node.json").toFile()).path("peerTimes");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void put(String key) throws IOException {
    put(0, key, "v");
  }

  private void put(int node, String key, String value) throws IOException {
    try (var http = new PatientHttp(cluster, node)) {
      PatientHttp.answered(http.put(key, value));
    }
  }

  private void awaitApplied(int node, String key) {
    ProcessCluster.await(
        "node " + node + " has " + key, () -> statusOf(node, key + "?consistency=stale") == 200);
  }

  private int get(int node, String key) {
    return statusOf(node, key + "?timeout=2s");
  }

  private int statusOf(int node, String keyAndQuery) {
    return RawHttp.once(cluster.clientPort(node), "GET", "/kv/default/" + keyAndQuery, "").status();
  }

  private String detailOf(int node) {
    return cluster.status(node).path("detail").asText();
  }

  private void awaitWarning(int node, String... words) {
    ProcessCluster.await(
        "the warning " + words[0],
        () ->
            cluster
                .admin(node, "GET", "/admin/overview")
                .path("warnings")
                .valueStream()
                .anyMatch(warning -> Stream.of(words).allMatch(warning.toString()::contains)));
  }
}
