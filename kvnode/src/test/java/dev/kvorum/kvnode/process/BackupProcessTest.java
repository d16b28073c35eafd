package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.log.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code kv backup} with real nodes. */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class BackupProcessTest {

  private static final List<String> ENGINES = List.of("memory", "rocksdb", "lmdb", "leveldb");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void everyEngineIsRestoredToEveryEngine() throws Exception {
    try (var cluster = ProcessCluster.ready(folder.resolve("nodes"), 3)) {
      for (String engine : ENGINES) {
        kv(
            cluster,
            "keyspaces",
            "create",
            engine,
            "--engine",
            engine,
            "--shards",
            "2",
            "--history",
            "1h");
        fill(cluster, engine);
      }
      kv(cluster, "keyspaces", "create", "carts", "--mode", "leaderless", "--shards", "1");
      String said = kv(cluster, "backup", "create", "--to", backups());
      assertTrue(said.matches("backup \\S+ is verified: .* not point-in-time: carts\n"), said);
      for (String from : ENGINES) {
        String rows = rows(cluster, from);
        for (String to : ENGINES) {
          restore(
              cluster,
              "--keyspace",
              from,
              "--as",
              "copy",
              "--engine",
              to,
              "--shards",
              from.equals(to) ? "1" : "3");
          assertEquals(rows, rows(cluster, "copy"), from + " to " + to);
          kv(cluster, "keyspaces", "drop", "copy", "--keep", "0h", "--yes");
        }
      }
      assertTrue(
          restore(cluster, "--as", "empty").startsWith("keyspace empty is restored: 0 rows"));
      assertFails(
          cluster,
          3,
          "the keyspace memory exists already",
          "backup",
          "restore",
          "latest",
          "--keyspace=memory",
          "--in",
          backups());
    }
  }

  @Test
  void aReplacementWarnsThatItFreesHeldLocks() throws Exception {
    try (var cluster = ProcessCluster.ready(folder.resolve("nodes"), 1)) {
      kv(cluster, "backup", "create", "--to", backups());
      kv(cluster, "put", "job", "first", "--if-absent", "--ttl=1h");
      String err =
          run(cluster, "backup", "restore", "latest", "--in", backups(), "--replace").err();
      assertTrue(err.contains("locks that are held in keyspace default are lost"), err);
      kv(cluster, "put", "job", "second", "--if-absent", "--ttl=1h");
    }
  }

  @Test
  void everyWriteDuringAReplacementIsInTheOldKeyspaceOrTheNewOne() throws Exception {
    try (var cluster = ProcessCluster.ready(folder.resolve("nodes"), 3);
        var writers = new KeyWriters(cluster, 4)) {
      ProcessCluster.await("some writes", () -> writers.written() > 50);
      Set<String> before = Set.copyOf(writers.acknowledged());
      kv(cluster, "backup", "create", "--to", backups());
      String said = restore(cluster, "--replace");
      int written = writers.written();
      ProcessCluster.await("more writes", () -> writers.written() > written + 50);
      writers.stop();
      Set<String> keys = keys(cluster);
      assertTrue(keys.containsAll(before), "the backup has all writes before it");
      assertTrue(said.contains("'kv keyspaces undrop 0 --replace'"), said);
      kv(cluster, "keyspaces", "undrop", "0", "--replace");
      assertTrue(keys.addAll(keys(cluster)), "the old keyspace has writes from after the backup");
      assertEquals(
          List.of(), writers.acknowledged().stream().filter(key -> !keys.contains(key)).toList());
    }
  }

  /**
   * Node 1 is down, so node 2 has each acknowledged write in its log, and doesn't know that the
   * last are committed.
   */
  @Test
  void theDiskOfOneKilledNodeIsSalvagedAndStaysAsItIs() throws Exception {
    Set<String> acknowledged;
    Path data;
    try (var cluster = ProcessCluster.ready(folder.resolve("old"), 3);
        var writers = new KeyWriters(cluster, 4)) {
      data = cluster.data(2);
      assertFails(cluster, 3, "stop it first", salvage(data));
      kv(cluster, "shards", "set", "6");
      cluster.kill(1);
      int written = writers.written();
      ProcessCluster.await("writes to all shards", () -> writers.written() > written + 300);
      cluster.killAll();
      writers.stop();
      acknowledged = Set.copyOf(writers.acknowledged());
    }
    Map<Path, String> files = files(data);
    try (var cluster = ProcessCluster.ready(folder.resolve("new"), 1)) {
      kv(cluster, salvage(data));
      assertEquals(files, files(data));
      assertEquals(Map.of(), files(folder.resolve("scratch")));
      restore(cluster, "--replace", "--replicas", "1");
      Set<String> keys = keys(cluster);
      assertEquals(List.of(), acknowledged.stream().filter(key -> !keys.contains(key)).toList());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"create", "create --incremental"})
  void aDiskThatIsOlderThanTheLastBackupIsNotTheLatest(String create) throws Exception {
    try (var cluster = ProcessCluster.ready(folder.resolve("nodes"), 3)) {
      kv(cluster, "keyspaces", "set", "default", "--history=1h", "--history-keeps=renewals");
      kv(cluster, "keyspaces", "create", "gone", "--shards", "1");
      kv(cluster, "keyspaces", "drop", "gone", "--yes");
      kv(cluster, "put", "early", "v");
      Typed.with("KVORUM_ENDPOINTS", "127.0.0.1:" + cluster.clientPort(2)).run("get", "early");
      kv(cluster, "backup", "create", "--to", backups());
      cluster.kill(2);
      kv(cluster, "put", "--timeout", "60s", "late", "v");
      String newer =
          kv(cluster, "backup %s --to %s".formatted(create, backups()).split(" "))
              .split(" ", -1)[1];
      String said = kv(cluster, salvage(cluster.data(2)));
      assertTrue(said.endsWith("left out: gone~1 (dropped)\n"), said);
      assertFails(
          cluster,
          2,
          "backup " + newer + " has writes that the salvaged disks lack",
          "backup",
          "restore",
          "latest",
          "--in",
          backups(),
          "--replace");
      String plan = "backup plan %s --in %s".formatted(said.split(" ", -1)[1], backups());
      String accepting = " --ignore-newer-backup --without-keyspace=gone~1";
      assertFails(cluster, 8, "add" + accepting, plan.split(" "));
      assertFails(
          cluster,
          8,
          "add --without-keyspace=gone~1",
          (plan + " --ignore-newer-backup --without-keyspace=other").split(" "));
      assertEquals(
          "a restore would have the keyspaces default\n",
          kv(cluster, (plan + accepting).split(" ")));
    }
  }

  @Test
  void aSalvageSkipsOnlyADiskThatNeverHadData() throws Exception {
    Path never = Files.createDirectory(folder.resolve("never"));
    DataDirectory.open(never).close();
    Path blank = Files.createDirectory(folder.resolve("blank"));
    try (var cluster = ProcessCluster.ready(folder.resolve("old"), 1)) {
      cluster.killAll();
      for (Path empty : List.of(never, blank, folder.resolve("missing"))) {
        assertFails(cluster, 3, "can't be salvaged", salvage(empty));
        assertEquals(
            "{\"state\":\"empty\"}\n", kv(cluster, salvage(empty, "--skip-empty", "--json")));
      }
      Path link = Files.createSymbolicLink(folder.resolve("link"), folder.resolve("unmounted"));
      assertFails(cluster, 3, "can't be salvaged", salvage(link, "--skip-empty"));
      Files.delete(link);
      Path data = cluster.data(0);
      Path id = folder.resolve("id");
      kv(cluster, salvage(blank, "--skip-empty", "--id-file=" + id));
      assertEquals("empty", Files.readString(id));
      String printed = kv(cluster, salvage(data, "--skip-empty", "--id-file=" + id));
      assertTrue(printed.startsWith("backup " + Files.readString(id) + " is verified"), printed);
      try (var maps = Files.newDirectoryStream(data, "map*.json")) {
        for (Path map : maps) {
          Files.delete(map);
        }
      }
      assertFails(cluster, 3, "the map of that cluster is lost", salvage(data, "--skip-empty"));
    }
  }

  @Test
  void aSalvageThatLacksShardsIsRefusedForGoodUnlessItMayBeIncomplete() throws Exception {
    Path data;
    try (var cluster = ProcessCluster.ready(folder.resolve("old"), 3)) {
      kv(cluster, "keyspaces", "create", "thin", "--shards", "4", "--replicas", "1");
      data = cluster.data(2);
      cluster.killAll();
    }
    try (var cluster = ProcessCluster.ready(folder.resolve("new"), 1)) {
      String id = kv(cluster, salvage(data)).split(" ", -1)[1];
      String list = kv(cluster, ("backup list --in " + backups()).split(" "));
      assertTrue(
          list.matches("(?s).* default, thin \\(lacks shards with (50|75) % of the keys\\).*"),
          list);
      String json = kv(cluster, ("backup list --json --in " + backups()).split(" "));
      assertTrue(json.contains("\"incomplete\":[\"thin\"]"), json);
      String plan = "backup plan " + id + " --in " + backups();
      assertFails(cluster, 8, "add --incomplete", plan.split(" "));
      kv(cluster, (plan + " --incomplete").split(" "));
      String restore = "backup restore " + id + " --in " + backups() + " --keyspace thin";
      assertFails(cluster, 3, "no backup has the hashes", restore.split(" "));
      String recorded = restore + " --record drill";
      assertFails(cluster, 8, "no backup has the hashes", recorded.split(" "));
      kv(cluster, (recorded + " --incomplete").split(" "));

      Path key = Files.writeString(folder.resolve("key"), "5f".repeat(32));
      kv(cluster, salvage(data, "--key-file=" + key));
      assertFails(cluster, 8, "there is no key", salvage(data));
      kv(cluster, salvage(data, "--plain"));
    }
  }

  private String[] salvage(Path data, String... options) {
    String scratch = "--scratch=" + folder.resolve("scratch");
    return Stream.concat(
            Stream.of("backup", "salvage", "--data=" + data, scratch, "--to=" + backups()),
            Stream.of(options))
        .toArray(String[]::new);
  }

  /** Keys and values of all bytes, the largest of both, and a key with a TTL. */
  private static void fill(ProcessCluster cluster, String keyspace) {
    var random = new SplittableRandom(24);
    for (int i = 0; i < 12; i++) {
      byte[] key = new byte[i == 0 ? 1 << 10 : random.nextInt(1, 20)];
      byte[] value = new byte[i < 2 ? 1 << 20 : random.nextInt(300)];
      random.nextBytes(key);
      random.nextBytes(value);
      String encoded = Base64.getUrlEncoder().withoutPadding().encodeToString(key);
      new KvRunner(cluster, 0)
          .in(value)
          .run(0, "put", "--keyspace", keyspace, "--key64=" + encoded, "--timeout", "60s", "-");
    }
    kv(cluster, "put", "--keyspace", keyspace, "--ttl", "2h", "session", "v");
  }

  /** With ETags, and with the hours of TTLs. */
  private static String rows(ProcessCluster cluster, String keyspace) {
    String rows =
        kv(cluster, "export", "--keyspace", keyspace)
            .replaceAll(
                "\"ttlMs\":[4-7]\\d{6},\"expiresAtMillis\":\\d+", "\"ttl\":\"over an hour\"");
    assertEquals(13, rows.lines().filter(line -> line.contains("\"etag\"")).count());
    assertTrue(rows.contains("over an hour"));
    return rows;
  }

  private static Set<String> keys(ProcessCluster cluster) {
    return kv(cluster, "export")
        .lines()
        .map(line -> line.split("\"")[3])
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static Map<Path, String> files(Path root) throws IOException {
    Map<Path, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path file : all.filter(each -> !each.equals(root)).toList()) {
        files.put(file, Files.size(file) + " " + Files.getLastModifiedTime(file));
      }
    }
    return files;
  }

  private String backups() {
    return folder.resolve("backups").toString();
  }

  private String restore(ProcessCluster cluster, String... options) {
    return kv(
        cluster,
        Stream.concat(
                Stream.of("backup", "restore", "latest", "--in", backups()), Stream.of(options))
            .toArray(String[]::new));
  }

  private static String kv(ProcessCluster cluster, String... arguments) {
    return run(cluster, arguments).out();
  }

  private static Typed run(ProcessCluster cluster, String... arguments) {
    return new KvRunner(cluster, 0).run(0, arguments);
  }

  private static void assertFails(
      ProcessCluster cluster, int exitCode, String words, String... arguments) {
    String err = new KvRunner(cluster, 0).run(exitCode, arguments).err();
    assertTrue(err.contains(words), err);
  }
}
