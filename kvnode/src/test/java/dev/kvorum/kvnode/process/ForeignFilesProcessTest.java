package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.ForeignFiles;
import dev.kvorum.kvnode.log.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A real node with all engines shares each of its folders with the files of others. */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class ForeignFilesProcessTest {

  private static final List<String> ENGINES = List.of("rocksdb", "lmdb", "leveldb", "memory");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void aNodeTouchesOnlyItsOwnFilesFromItsStartToItsRemoval() throws Exception {
    var foreign = new ForeignFiles(folder.resolve("elsewhere"));
    try (var cluster = ProcessCluster.of(ForeignFilesProcessTest::unprivileged, folder)) {
      Path data = cluster.data(0);
      Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
      start(cluster);
      var kv = new KvRunner(cluster, 0);
      for (String engine : ENGINES) {
        kv.run(0, "keyspaces", "create", engine, "--engine=" + engine, "--shards=2");
        kv.run(0, "put", "--keyspace=" + engine, "key", engine);
      }
      cluster.stop(0);
      assertOnlyTheExistingFolderIsOpen(data);

      Files.createDirectories(data.resolve("snapshots"));
      Files.createFile(Files.createDirectories(data.resolve("warm-up/node0")).resolve("node.json"));
      foreign.replaceByLink(data.resolve("wal"), folder.resolve("other disk"));
      foreign.plantBelow(data);
      start(cluster);
      for (String engine : ENGINES) {
        kv.run(0, "shards", "set", "1", "--keyspace=" + engine, "--timeout=10m");
      }
      cluster.stop(0);
      start(cluster);
      for (String engine : ENGINES) {
        var answer = new KvRunner(cluster, 0).run(0, "get", "--keyspace=" + engine, "key");
        assertEquals(engine, answer.out().strip());
      }
      cluster.stop(0);
      assertEquals(List.of(), foreign.othersBelow(data.resolve("warm-up")));
      salvage(data);
      foreign.assertUntouched();

      assertSetsAllAside(cluster, foreign);
      foreign.assertUntouched();
    }
  }

  private void assertSetsAllAside(ProcessCluster cluster, ForeignFiles foreign) throws Exception {
    Path data = cluster.data(0);
    Files.createFile(data.resolve(DataDirectory.REMOVED));
    List<String> before = foreign.othersBelow(data);
    Files.setPosixFilePermissions(
        folder, PosixFilePermissions.fromString("r-x------")); // as /var/lib
    try {
      cluster.rejoin(0);
      ProcessCluster.await(
          "a new node waits to join",
          () -> !cluster.isRunning(0) || !cluster.status(0).isMissingNode());
    } finally {
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
    }
    assertTrue(cluster.isRunning(0), "see the log in " + folder);
    cluster.kill(0);

    List<String> after = foreign.othersBelow(data);
    String aside =
        after.stream()
            .filter(path -> path.startsWith("removed-"))
            .findAny()
            .orElseThrow()
            .split("/")[0];
    for (String path : before) {
      String moved =
          path.startsWith("wal/") ? path.replace("wal/", "wal/" + aside + "/") : aside + "/" + path;
      assertTrue(path.equals("lock") || after.contains(moved), path + " was not set aside");
    }
  }

  private void salvage(Path data) throws Exception {
    Path log = folder.resolve("salvage.log");
    Process process =
        unprivileged(
                List.of(
                    "backup",
                    "salvage",
                    "--data=" + data,
                    "--scratch=" + folder.resolve("scratch"),
                    "--to=" + folder.resolve("salvaged")))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    assertEquals(0, process.waitFor(), "see " + log);
  }

  /** The group keeps what the umask leaves it, as pods that share a volume need. */
  private static void assertOnlyTheExistingFolderIsOpen(Path data) throws IOException {
    assertEquals("rwxr-xr-x", modeOf(data));
    try (Stream<Path> all = Files.walk(data)) {
      for (Path each : all.skip(1).filter(Files::isDirectory).toList()) {
        assertEquals("rwxrwx---", modeOf(each), each::toString);
      }
    }
    assertEquals("rw-rw----", modeOf(data.resolve("wal/0000000000000001.seg")));
  }

  private static String modeOf(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  private void start(ProcessCluster cluster) throws IOException {
    cluster.start(0);
    ProcessCluster.await("the node is ready", () -> !cluster.isRunning(0) || cluster.isReady(0));
    assertTrue(cluster.isRunning(0), "see the log in " + folder);
    cluster.awaitNewestLevel();
  }

  /** Runs with the loosest umask. Root loses its capabilities, so that modes apply to it too. */
  private static ProcessBuilder unprivileged(List<String> arguments) {
    ProcessBuilder builder = PackagedNode.command(arguments);
    if (System.getProperty("user.name").equals("root")) {
      builder.command().addAll(0, List.of("setpriv", "--bounding-set=-all", "--inh-caps=-all"));
    }
    builder.command().addAll(0, List.of("sh", "-c", "umask 0 && exec \"$@\"", "sh"));
    return builder;
  }
}
