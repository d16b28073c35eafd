package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.cli.Typed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The disks of real nodes with leaderless keyspaces are salvaged, and restored elsewhere. */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class LeaderlessSalvageProcessTest {

  private static final List<String> ENGINES = List.of("memory", "rocksdb", "lmdb", "leveldb");
  private static final int KEYS = 40;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private ProcessCluster cluster;

  /**
   * Node 2 stops early and has the old values. Node 1 is killed, and has all acknowledged writes,
   * some of them only in its log. Node 0 is lost, and with it shards of the keyspace {@code thin}.
   */
  @Test
  void twoDisksGiveTheNewestVersionsAndKeepDeletions() throws Exception {
    List<String> acknowledged;
    Path current;
    Path behind;
    try (var _ = start("old", 3)) {
      cluster.awaitReady();
      cluster.awaitNewestLevel();
      for (String engine : ENGINES) {
        create(engine, "--shards=2", "--engine=" + engine);
        write(engine, KEYS, "old");
      }
      create("thin", "--shards=6", "--replicas=1");
      write("thin", KEYS, "old");
      kv("", "keyspaces", "create", "gone", "--shards=1");
      kv("", "keyspaces", "drop", "gone", "--yes");
      ProcessCluster.await("all replicas have swept", this::haveAllSwept);
      cluster.stop(2);
      for (String engine : ENGINES) {
        write(engine, KEYS / 2, "new");
        kv("", "delete", "--keyspace=" + engine, "--timeout=60s", "k30");
        kv("x".repeat(1 << 20), "put", "--keyspace=" + engine, "--timeout=60s", "large", "-");
      }
      acknowledged = ENGINES.stream().map(this::export).toList();
      cluster.killAll();
      current = cluster.data(1);
      behind = cluster.data(2);
    }

    try (var _ = start("new", 1)) {
      cluster.awaitReady();
      cluster.awaitNewestLevel();
      String restore =
          "backup restore %s %s --in=%s --all --json"
              .formatted(id(salvage(current)), id(salvage(behind)), backups());
      String refusal = new KvRunner(cluster, 0).run(3, restore.split(" ")).err();
      assertTrue(refusal.matches("(?s).*no backup has the hashes .* of keyspace thin.*"), refusal);

      Typed restored = kv("", (restore + " --incomplete").split(" "));
      assertEquals(acknowledged, ENGINES.stream().map(this::export).toList());
      long thin = export("thin").lines().count();
      assertTrue(0 < thin && thin < KEYS, thin + " keys");
      assertTrue(restored.out().contains("keyspace thin lacks shards"), restored.out());
      assertTrue(restored.out().matches("(?s).*\"leftOut\":\\[\"gone.*"), restored.out());
      assertTrue(restored.err().contains("of 3 replicas the disks have 2 of"), restored.err());

      damage(behind.resolve("shards").resolve("leveldb"));
      Typed damaged = salvage(behind);
      assertTrue(damaged.out().contains("lacks shards of: leveldb, thin;"), damaged.out());
      assertTrue(damaged.err().contains("its replica is"), damaged.err());
    }
  }

  private boolean haveAllSwept() {
    return IntStream.range(0, 3)
        .mapToObj(node -> cluster.status(node).findValues("sweep"))
        .allMatch(
            sweeps ->
                sweeps.size() >= 2 * ENGINES.size()
                    && sweeps.stream().allMatch(sweep -> sweep.path("current").asBoolean()));
  }

  /** Overwrites the tables of an engine with zeros. */
  private static void damage(Path engine) throws IOException {
    try (Stream<Path> files = Files.walk(engine)) {
      List<Path> tables = files.filter(file -> file.toString().matches(".*\\.(ldb|sst)")).toList();
      assertFalse(tables.isEmpty());
      for (Path table : tables) {
        Files.write(table, new byte[(int) Files.size(table)]);
      }
    }
  }

  private ProcessCluster start(String name, int nodes) throws IOException {
    cluster =
        new ProcessCluster(
            Files.createDirectory(folder.resolve(name)), nodes, "rocksdb", List.of());
    return cluster;
  }

  private void create(String keyspace, String shards, String option) {
    kv("", "keyspaces", "create", keyspace, "--mode=leaderless", shards, option);
  }

  private void write(String keyspace, int keys, String value) {
    String lines =
        IntStream.range(0, keys)
            .mapToObj(key -> "{\"key\":\"k%d\",\"value\":\"%s\"}\n".formatted(key, value))
            .collect(Collectors.joining());
    kv(lines, "import", "--keyspace=" + keyspace, "-");
  }

  /** The rows with their ETags. */
  private String export(String keyspace) {
    return kv("", "export", "--keyspace=" + keyspace)
        .out()
        .lines()
        .filter(line -> line.contains("\"etag\""))
        .collect(Collectors.joining("\n"));
  }

  private Typed salvage(Path data) {
    String scratch = "--scratch=" + folder.resolve("scratch");
    return kv("", "backup", "salvage", "--data=" + data, scratch, "--to=" + backups());
  }

  private static String id(Typed salvage) {
    return salvage.out().split(" ", -1)[1];
  }

  private Path backups() {
    return folder.resolve("backups");
  }

  private Typed kv(String in, String... words) {
    return new KvRunner(cluster, 0).in(in.getBytes(StandardCharsets.UTF_8)).run(0, words);
  }
}
