package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.FreePorts;
import dev.kvorum.kvnode.Main;
import dev.kvorum.kvnode.log.DataDirectory;
import dev.kvorum.kvnode.process.LoopDisk.FileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The files of commands through a power cut, and a node's files on mount points. */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class RealDiskFilesTest {

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource
  void whatACommandHasReportedSurvivesAPowerCut(FileSystem fileSystem) throws Exception {
    try (var disk = new LoopDisk(folder.resolve("disk"), fileSystem);
        var cluster = new ProcessCluster(folder, 1, "memory", List.of())) {
      cluster.awaitReady();
      cluster.awaitNewestLevel();
      var kv = new KvRunner(cluster, 0);
      kv.run(0, "put", "key", "value");
      for (WritingCommand command : WritingCommand.values()) {
        Path target = Files.createDirectory(disk.folder().resolve(command.name()));
        List<String> arguments = command.prepare(target, folder);
        disk.sync();
        kv.run(command.exitCode(), arguments.toArray(String[]::new));
        assertSurvives(disk, target);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void theCertificatesOfKvLocalSurviveAPowerCut(FileSystem fileSystem) throws Exception {
    try (var disk = new LoopDisk(folder.resolve("disk"), fileSystem)) {
      Path data = disk.folder().resolve("new/data");
      int port = FreePorts.first(3);
      try {
        runKv(
            "local",
            "--tls",
            "--nodes=1",
            "--detach",
            "--ready-timeout=10m",
            "--data=" + data,
            "--client-port=" + port,
            "--admin-port=" + (port + 1),
            "--peer-port=" + (port + 2));
      } finally {
        runKv("local", "stop", "--data=" + data);
      }
      assertSurvives(disk, data.resolve("tls"));
    }
  }

  /** Shows that the cuts of these tests take what was not synced, and that they can tear a file. */
  @ParameterizedTest
  @EnumSource
  void aCutLeavesOnlyThePagesThatWereWritten(FileSystem fileSystem) throws Exception {
    try (var disk = new LoopDisk(folder.resolve("disk"), fileSystem)) {
      Path file = Files.writeString(disk.folder().resolve("file"), "x".repeat(1 << 20));
      disk.writeSomePages(new SplittableRandom(1));
      disk.cutPower();
      disk.restorePower();
      String left = Files.readString(file);
      assertTrue(left.contains("x") && left.contains("\0"));
    }
  }

  /** The second mount point is a bind mount, which has the device of the data directory. */
  @ParameterizedTest
  @EnumSource
  void filesOnAMountPointAreSetAsideThere(FileSystem fileSystem) throws Exception {
    Path data = folder.resolve("my data");
    DataDirectory.format(data);
    Path store = Files.createDirectories(data.resolve("shards/rocksdb"));
    try (var disk = new LoopDisk(data.resolve("wal"), fileSystem);
        var directory = DataDirectory.open(data)) {
      Path bound = Files.createDirectory(folder.resolve("bound"));
      LoopDisk.run("mount", "--bind", bound.toString(), store.toString());
      try {
        Files.createFile(disk.folder().resolve("0000000000000001.seg"));
        Files.createFile(store.resolve("CURRENT"));

        directory.quarantine("removed-1");

        assertTrue(Files.exists(disk.folder().resolve("removed-1/0000000000000001.seg")));
        assertTrue(Files.exists(store.resolve("removed-1/CURRENT")));
      } finally {
        LoopDisk.run("umount", store.toString());
      }
    }
  }

  private static void runKv(String... arguments) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var program =
        Stream.of(java, "-cp", System.getProperty("java.class.path"), Main.class.getName());
    LoopDisk.run(Stream.concat(program, Stream.of(arguments)).toArray(String[]::new));
  }

  private static void assertSurvives(LoopDisk disk, Path written) throws IOException {
    Map<Path, Integer> before = digests(written);
    assertFalse(before.isEmpty());
    disk.cutPower();
    disk.restorePower();
    assertEquals(before, digests(written));
  }

  private static Map<Path, Integer> digests(Path folder) throws IOException {
    Map<Path, Integer> digests = new TreeMap<>();
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        digests.put(file, Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return digests;
  }
}
