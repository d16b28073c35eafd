package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The nodes of other tests have no second compiler, and so no warm-up. */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class WarmUpProcessTest {

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void aRestartedNodeWarmsUpOnlyWhileTheOthersServe() throws Exception {
    try (var cluster = new ProcessCluster(folder, 3, "rocksdb", List.of("--warm-up=20s"))) {
      cluster.awaitReady();
      assertFalse(log().contains("warm"), "a first start has none");

      cluster.kill(0);
      startUntilWarmingUp(cluster);
      try (var http = new PatientHttp(cluster, 0)) {
        PatientHttp.answered(http.put("a", "1"));
      }
      RawHttp.Answer ready = get(cluster.adminPort(0), "/health/ready");
      assertStillWarmingUp(cluster);
      assertEquals(503, ready.status());
      assertTrue(ready.body().contains("warming-up"), ready.body());

      cluster.kill(0);
      Path leftOver = Files.createDirectory(scratch(cluster).resolve("node9"));
      Files.createFile(leftOver.resolve("node.json"));
      startUntilWarmingUp(cluster);
      assertFalse(Files.exists(leftOver));
      assertStillWarmingUp(cluster);
      cluster.stop(0);
      assertEnds("the node stops");

      startUntilWarmingUp(cluster);
      cluster.kill(1);
      assertEnds("too few other nodes are ready");
      assertTrue(cluster.isReady(0));
      ProcessCluster.await("its files are removed", () -> !Files.exists(scratch(cluster)));
      assertFalse(log().contains("scratch"), log());
      String keys = get(cluster.clientPort(0), "/kv/default?timeout=30s").body();
      assertEquals(1, keys.lines().filter(line -> line.contains("\"key\"")).count(), keys);

      cluster.kill(0);
      cluster.revive(0);
      ProcessCluster.await("it says why", () -> log().contains("skips the warm-up: too few"));
    }
  }

  private void startUntilWarmingUp(ProcessCluster cluster) throws IOException {
    Files.delete(folder.resolve("node0.log"));
    cluster.start(0);
    ProcessCluster.await(
        "the scratch cluster runs",
        () -> {
          if (log().contains("its warm-up") || log().contains("skips")) {
            throw new OutOfTime(log());
          }
          return log().contains("warms up")
              && Files.exists(scratch(cluster).resolve("node2/shards"));
        });
  }

  private void assertStillWarmingUp(ProcessCluster cluster) {
    if (!cluster.awaitStatus(0).path("phase").asText().equals("warming-up")) {
      throw new OutOfTime("the warm-up is over: " + log());
    }
  }

  private void assertEnds(String reason) {
    ProcessCluster.await("the warm-up ends", () -> log().contains("ends its warm-up"));
    if (!log().contains("requests: " + reason)) {
      throw new OutOfTime("it has ended before, for another reason: " + log());
    }
  }

  private static Path scratch(ProcessCluster cluster) {
    return cluster.data(0).resolve("warm-up");
  }

  private static RawHttp.Answer get(int port, String path) throws IOException {
    try (var http = new RawHttp(port, 60_000)) {
      return http.send("GET", path, Map.of(), "");
    }
  }

  private String log() {
    return ProcessCluster.log(folder, 0);
  }
}
