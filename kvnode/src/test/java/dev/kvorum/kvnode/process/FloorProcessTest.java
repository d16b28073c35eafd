package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.log.FeatureLevel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The data of each release below the floor is upgraded in spite of kills and missing nodes. */
@Tag("slow")
@Tag("process")
@Timeout(900)
class FloorProcessTest {

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @ParameterizedTest
  @EnumSource(to = "SIXTH")
  void allNodesAreKilledAtEachStep(Release release) throws Exception {
    try (var cluster = new ReleasedCluster(release, folder)) {
      IntPredicate isMarked = node -> cluster.levelIn(node, "node.json") == FeatureLevel.OLDEST;
      IntPredicate hasRisen = node -> cluster.levelIn(node, "map.json") == FeatureLevel.OLDEST;
      runUntil(cluster, 2, () -> hasLogged(0, "upgrade-without=2"));
      assertTrue(nodes().noneMatch(isMarked));
      runUntil(cluster, 3, () -> nodes().anyMatch(isMarked));
      runUntil(cluster, 3, () -> hasLogged(0, "leader") || nodes().anyMatch(hasRisen));
      runUntil(cluster, 3, () -> nodes().anyMatch(hasRisen));

      cluster.startAll();
      cluster.assertWhole();
      cluster.assertDiskLevel(FeatureLevel.OLDEST);
    }
  }

  @ParameterizedTest
  @EnumSource(to = "SIXTH")
  void aMissingNodeIsWaitedForUntilTheUserNamesItAndJoinsAtTheFloor(Release release)
      throws Exception {
    try (var cluster = new ReleasedCluster(release, folder)) {
      cluster.start(0, Map.of());
      cluster.start(1, Map.of());
      ProcessCluster.await(
          "the advice", () -> cluster.status(0).detail().contains("upgrade-without=2"));
      try (var http = new RawHttp(cluster.clientPort(0), 60_000)) {
        assertEquals(503, http.send("PUT", "/kv/default/early", Map.of(), "").status());
        assertEquals(
            503, http.send("GET", "/kv/default/a?consistency=stale", Map.of(), "").status());
      }
      Typed finish = Typed.with("KVORUM_ADMIN", "127.0.0.1:" + cluster.adminPort(0));
      assertTrue(finish.run("upgrade", "finish") != 0, finish::out);
      cluster.assertDiskLevel(release.level);
      cluster.stop();

      startWithoutThirdNode(cluster);
      assertThirdNodeJoins(cluster, FeatureLevel.OLDEST);
    }
  }

  @ParameterizedTest
  @EnumSource(to = "SIXTH")
  void aMissingNodeJoinsAfterTheUpgradeIsFinished(Release release) throws Exception {
    try (var cluster = new ReleasedCluster(release, folder)) {
      startWithoutThirdNode(cluster);
      ProcessCluster.await(
          "the third node counts as dead", () -> !cluster.admin("upgrade").hasNonNull("obstacle"));
      cluster.kv("upgrade", "finish");
      assertThirdNodeJoins(cluster, FeatureLevel.NEWEST);
    }
  }

  @ParameterizedTest
  @EnumSource(to = "SIXTH")
  void aDiskIsSalvaged(Release release) throws Exception {
    try (var cluster = new ReleasedCluster(release, folder)) {
      String salvages = folder.resolve("salvages").toString();
      String scratch = Files.createDirectory(folder.resolve("scratch")).toString();
      cluster.kv(
          "backup",
          "salvage",
          "--data=" + cluster.data(0),
          "--scratch=" + scratch,
          "--to=" + salvages);

      cluster.startAll();
      ProcessCluster.await("the coordinator hears all nodes", cluster::areAllHeard);
      cluster.kv(
          "backup", "restore", "latest", "--in=" + salvages, "--keyspace=default", "--as=copy");
      cluster.assertRows(cluster.expected("default"), "copy");
    }
  }

  private static void startWithoutThirdNode(ReleasedCluster cluster) throws IOException {
    Map<String, String> confirmed = Map.of("upgrade-without", "2", "dead-after", "5s");
    cluster.start(0, confirmed);
    cluster.start(1, confirmed);
    ProcessCluster.await("the floor", () -> cluster.levelIn(0, "map.json") == FeatureLevel.OLDEST);
  }

  private static void assertThirdNodeJoins(ReleasedCluster cluster, int level) throws Exception {
    cluster.start(2, Map.of());
    cluster.awaitReady();
    cluster.assertWhole();
    cluster.assertDiskLevel(level);
  }

  /** Runs the first nodes as processes, and kills them as soon as the step is seen. */
  private void runUntil(ReleasedCluster cluster, int count, BooleanSupplier step) throws Exception {
    List<Process> processes = new ArrayList<>();
    try {
      for (int node = 0; node < count; node++) {
        List<String> arguments = new ArrayList<>(List.of("serve"));
        cluster.settings(node).forEach((name, value) -> arguments.add("--" + name + "=" + value));
        ProcessBuilder command = PackagedNode.command(arguments).redirectErrorStream(true);
        processes.add(command.redirectOutput(log(node).toFile()).start());
      }
      ProcessCluster.await("the next step", step);
    } finally {
      processes.forEach(Process::destroyForcibly);
      processes.forEach(process -> process.onExit().join());
    }
  }

  private boolean hasLogged(int node, String text) {
    try {
      return Files.readString(log(node)).contains(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path log(int node) {
    return folder.resolve("node" + node + ".log");
  }

  private static IntStream nodes() {
    return IntStream.range(0, ReleasedCluster.NODES);
  }
}
