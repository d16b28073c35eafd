package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.kvnode.engine.disk.Directories;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes whose files are damaged or lost, with a keyspace for each engine. */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class DamageProcessTest {
  private static final int KEYS = 40;
  private static final String DAMAGED = "KvorumDataDamaged";

  private final List<String> engines = ProcessFaultsTest.engines();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private SickCluster cluster;

  @Test
  void everyDamageHealsAndNoReadFails() throws Exception {
    try (var started = new SickCluster(folder)) {
      cluster = started;
      engines.forEach(this::fill);
      ProcessCluster.await("the children to have their own data", this::isSettled);
      damagedFilesOnTwoNodes();
      unreadableFiles(2);
      lostEngines(2);
      unopenableRocksDb(1);
      damagedLog(0);
      withoutAutomaticRepair(1);
      cluster.kv(0, "shards compare");
    }
  }

  /** Each node has a sound copy of what the other one has lost. */
  private void damagedFilesOnTwoNodes() throws Exception {
    List<String> ids = List.of(id(0), id(1));
    for (int node = 0; node < 2; node++) { // LevelDB writes its log into a table when it starts
      cluster.nodes.takeDown(node);
      cluster.nodes.revive(node);
    }
    for (int node = 0; node < 2; node++) {
      cluster.nodes.takeDown(node);
      for (int engine = node; engine < engines.size(); engine += 2) {
        for (Path file : dataFiles(node, engines.get(engine))) {
          damage(file);
        }
      }
    }
    cluster.nodes.start(0);
    cluster.nodes.revive(1);
    cluster.nodes.awaitReady();
    for (int node = 0; node < Math.min(2, engines.size()); node++) {
      readUntilRebuilt(node, 0);
    }
    assertEquals(ids, List.of(id(0), id(1)));
  }

  /** RocksDB's cache is empty after a start. */
  private void unreadableFiles(int node) throws Exception {
    cluster.nodes.takeDown(node);
    String files =
        dataFiles(node, "rocksdb").stream().map(file -> file + "\n").collect(Collectors.joining());
    cluster.nodes.start(node);
    try (var _ = cluster.infect(node, "unreadable", files)) {
      cluster.nodes.awaitReady();
      readUntilRebuilt(node, 0);
    }
  }

  private void lostEngines(int node) throws Exception {
    String id = id(node);
    long before = rebuilds(node);
    cluster.nodes.takeDown(node);
    Directories.delete(cluster.nodes.data(node).resolve("shards"));
    cluster.nodes.revive(node);
    readUntilRebuilt(node, before);
    assertEquals(id, id(node));
  }

  private void unopenableRocksDb(int node) throws Exception {
    Path store = cluster.nodes.data(node).resolve("shards/rocksdb");
    long before = rebuilds(node);
    cluster.nodes.takeDown(node);
    flipBit(store.resolve(Files.readString(store.resolve("CURRENT")).strip()), 100);
    cluster.nodes.revive(node);
    readUntilRebuilt(node, before);
    assertTrue(cluster.log(node).contains("rocksdb.damaged"));
    ProcessCluster.await(
        "the old files are deleted", () -> !Files.exists(store.resolveSibling("rocksdb.damaged")));
  }

  private void damagedLog(int node) throws Exception {
    String id = id(node);
    cluster.nodes.takeDown(node);
    try (Stream<Path> files = Files.list(cluster.nodes.data(node).resolve("wal"))) {
      flipBit(
          files.filter(file -> file.toString().endsWith(".seg")).sorted().findFirst().orElseThrow(),
          5_000);
    }
    cluster.nodes.start(node);
    ProcessCluster.await(
        "the node has a new identity",
        () -> {
          assertTrue(cluster.nodes.isRunning(node), "the node has ended");
          return cluster.nodes.isReady(node) && !id(node).equals(id);
        });
    ProcessCluster.await(
        "the old one is gone",
        () ->
            cluster.nodes.admin(1, "GET", "/admin/cluster").path("nodes").size() == 3
                && isSettled());
    readAll(node);
  }

  private void withoutAutomaticRepair(int node) throws Exception {
    long before = rebuilds(node);
    cluster.nodes.takeDown(node);
    Directories.delete(cluster.nodes.data(node).resolve("shards/rocksdb"));
    cluster.setFlags("--auto-repair=off");
    cluster.nodes.revive(node);
    cluster.awaitWarning(0, "Its setting auto-repair is off");
    readAll(node);
    assertEquals(before, rebuilds(node));
    for (String advice = cluster.warnings(0);
        advice.contains(DAMAGED);
        advice = cluster.warnings(0)) {
      Matcher command = Pattern.compile("shards replace \\d+ --node \\w+").matcher(advice);
      if (command.find()) {
        cluster.kv(0, command.group());
      }
      Thread.sleep(2_000); // until the nodes have told each other
    }
    assertTrue(rebuilds(node) > before);
    readAll(node);
  }

  /** A split's child has its keys in its engine's files or its snapshot, and not in its log. */
  private void fill(String engine) {
    cluster.kv(0, "keyspaces create %s --engine %s --shards 1".formatted(engine, engine));
    for (int key = 0; key < KEYS; key++) {
      cluster.succeed(0, "PUT", "/kv/%s/k%d?timeout=10s".formatted(engine, key), value(key));
    }
    cluster.kv(0, "shards set 2 --keyspace " + engine);
  }

  /** Long and random, so that values make up the files. */
  private static String value(int key) {
    var bytes = new byte[2_000];
    new SplittableRandom(key).nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private List<Path> dataFiles(int node, String engine) throws IOException {
    Path root =
        cluster
            .nodes
            .data(node)
            .resolve(engine.equals("memory") ? "snapshots" : "shards/" + engine)
            .toRealPath();
    try (Stream<Path> files = Files.walk(root)) {
      List<Path> found =
          files
              .filter(
                  file ->
                      file.toString().matches(".*(\\.sst|\\.ldb|data\\.mdb|\\.snap)")
                          && file.toFile().length() > 40_000)
              .toList();
      assertFalse(found.isEmpty(), () -> "no data in " + root);
      return found;
    }
  }

  /** LMDB has no checksums, and finds only damage to its structure. */
  private static void damage(Path file) throws IOException {
    if (file.toString().endsWith(".mdb")) {
      flipBit(file, 16);
      flipBit(file, 4096 + 16);
    } else {
      for (int quarter = 1; quarter < 4; quarter++) {
        flipBit(file, Files.size(file) * quarter / 4);
      }
    }
  }

  private static void flipBit(Path path, long offset) throws IOException {
    try (var file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(offset);
      int old = file.read();
      file.seek(offset);
      file.write(old ^ 1);
    }
  }

  private void readUntilRebuilt(int node, long rebuildsBefore) {
    ProcessCluster.await(
        "node" + node + " has rebuilt its data",
        () -> {
          assertTrue(cluster.nodes.isRunning(node), "the node has ended");
          readAll(node);
          return rebuilds(node) > rebuildsBefore && !cluster.warnings(node).contains(DAMAGED);
        });
  }

  private void readAll(int node) {
    for (String engine : engines) {
      for (int key = 0; key < KEYS; key++) {
        assertEquals(
            value(key),
            cluster.succeed(node, "GET", "/kv/%s/k%d?timeout=10s".formatted(engine, key), ""));
      }
    }
  }

  private long rebuilds(int node) {
    return cluster.log(node).lines().filter(line -> line.contains("replica rebuilt")).count();
  }

  private String id(int node) {
    return cluster.nodes.awaitStatus(node).path("nodeId").asText();
  }

  private boolean isSettled() {
    return AdminJson.read(cluster.nodes.admin(1, "GET", "/admin/cluster"), ClusterInfo.class)
        .shards()
        .stream()
        .allMatch(
            shard ->
                shard.replicas().size() == 3
                    && shard.replicas().stream()
                        .allMatch(
                            replica ->
                                replica.heard().orElse(false)
                                    && !replica.adopting().orElse(false)));
  }
}
