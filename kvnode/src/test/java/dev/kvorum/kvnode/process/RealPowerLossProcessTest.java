package dev.kvorum.kvnode.process;

import static dev.kvorum.kvnode.process.LoopDisk.FileSystem.EXT4;
import static dev.kvorum.kvnode.process.LoopDisk.FileSystem.XFS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.process.LoopDisk.FileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Real nodes on ext4 and XFS lose power, all at once. They must start again without damage, and
 * with every acknowledged write. {@code -Dpowerloss.rounds=} says how often the power fails at each
 * kind of moment, and {@code -Dpowerloss.seed=} repeats the random choices.
 */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class RealPowerLossProcessTest {

  private static final long SEED = Long.getLong("powerloss.seed", System.nanoTime());
  private static final int ROUNDS = Integer.getInteger("powerloss.rounds", 4);
  private static final List<String> ENGINES = List.of("rocksdb", "lmdb", "leveldb", "memory");

  /** No repair may hide a loss, and small buffers make the engines write often. */
  private static final List<String> FLAGS =
      List.of("--auto-repair=off", "--warm-up=off", "--write-buffers=8Mi", "--block-cache=8Mi");

  private static final Pattern TROUBLE = Pattern.compile("damaged|level=severe|old copy");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final SplittableRandom random = new SplittableRandom(SEED);
  private final List<LoopDisk> disks = new ArrayList<>();
  private final List<ModelledWriter> writers = new ArrayList<>();

  static Stream<List<FileSystem>> clusters() {
    return Stream.of(List.of(EXT4), List.of(XFS), List.of(EXT4, XFS, XFS));
  }

  @AfterEach
  void unmount() {
    disks.forEach(LoopDisk::close);
  }

  @ParameterizedTest
  @MethodSource("clusters")
  void nodesKeepWhatTheyAcknowledged(List<FileSystem> fileSystems) throws Exception {
    System.out.println("power loss: %s, -Dpowerloss.seed=%d".formatted(fileSystems, SEED));
    try (var cluster = cluster(fileSystems, FLAGS)) {
      prepare(cluster);
      for (int round = 0; round < ROUNDS; round++) {
        load(300);
        cut(cluster);
        check(cluster);

        load(100);
        cut(cluster);
        startPartly(cluster);
        cut(cluster);
        check(cluster);

        awaitResharding(cluster);
        for (String engine : ENGINES) { // splits and merges take turns
          String shards = "{\"shards\":%d}".formatted(3 - round % 2);
          cluster.admin(0, "PUT", "/admin/keyspaces/" + engine, shards);
        }
        load(60);
        cut(cluster);
        check(cluster);
      }
      awaitResharding(cluster);
      writers.forEach(ModelledWriter::check);
    }
  }

  /** Shows that a cut takes what was not synced, and that the writers or the node notice it. */
  @Test
  void aNodeThatNeverSyncsLosesWrites() throws Exception {
    try (var cluster = cluster(List.of(EXT4), List.of("--auto-repair=off", "--sync=never"))) {
      prepare(cluster);
      var failure =
          assertThrows(
              AssertionError.class,
              () -> {
                for (int round = 0; round < 10; round++) { // a cut may follow a flush of all
                  load(20);
                  cutWithoutTearing(cluster);
                  check(cluster);
                }
              });
      String message = failure.getMessage();
      System.out.println("power loss: as expected, " + message);
      assertTrue(message.startsWith(ModelledWriter.LOST) || message.contains("damaged"), message);
    }
  }

  private ProcessCluster cluster(List<FileSystem> fileSystems, List<String> flags)
      throws IOException {
    for (FileSystem fileSystem : fileSystems) {
      disks.add(new LoopDisk(folder.resolve("node" + disks.size()), fileSystem));
    }
    return ProcessCluster.of(
        arguments ->
            PackagedNode.command(384, Stream.concat(arguments.stream(), flags.stream()).toList()),
        folder,
        disks.size());
  }

  /** Among three nodes, LMDB's keys have one replica, so that no other node can hide their loss. */
  private void prepare(ProcessCluster cluster) throws IOException {
    start(cluster);
    cluster.awaitNewestLevel();
    var kv = new KvRunner(cluster, 0);
    for (String engine : ENGINES) {
      String replicas = "--replicas=" + (engine.equals("lmdb") ? 1 : cluster.size());
      kv.run(0, "keyspaces", "create", engine, "--engine=" + engine, "--shards=2", replicas);
      writers.add(new ModelledWriter(cluster, engine, random.split()));
    }
    kv.run(0, "keyspaces", "create", KeyspaceWriter.LEADERLESS, "--mode=leaderless");
    writers.add(new ModelledWriter(cluster, KeyspaceWriter.LEADERLESS, random.split()));
    disks.forEach(LoopDisk::sync);
  }

  /** Returns after a random number of writes in each keyspace, while the writers go on. */
  private void load(int writesMax) {
    int writes = random.nextInt(2, writesMax);
    List<Integer> before = writers.stream().map(ModelledWriter::acknowledged).toList();
    writers.forEach(ModelledWriter::start);
    for (int i = 0; i < writers.size(); i++) {
      ModelledWriter writer = writers.get(i);
      int enough = before.get(i) + writes;
      ProcessCluster.await("writes are acknowledged", () -> writer.acknowledged() >= enough);
    }
  }

  /** Returns while the first node recovers its log and its engines, or soon afterwards. */
  private void startPartly(ProcessCluster cluster) throws IOException {
    var identity = cluster.data(0).resolve("node.json").toFile();
    long before = identity.lastModified();
    cluster.startAll();
    ProcessCluster.await(
        "the node counts its start",
        () -> identity.lastModified() != before || !cluster.isRunning(0));
    LockSupport.parkNanos(Duration.ofMillis(random.nextInt(1500)).toNanos());
  }

  private void cut(ProcessCluster cluster) throws Exception {
    pause(cluster);
    for (LoopDisk disk : disks) {
      if (random.nextBoolean()) {
        disk.writeSomePages(random);
      }
    }
    cutWithoutTearing(cluster);
  }

  /** The nodes are paused first, because a node without power doesn't see its disk fail. */
  private void cutWithoutTearing(ProcessCluster cluster) throws Exception {
    pause(cluster);
    for (LoopDisk disk : disks) {
      disk.cutPower();
    }
    cluster.killAll();
    writers.forEach(ModelledWriter::stop);
    disks.forEach(LoopDisk::restorePower);
    System.out.println(
        "power loss: cut after " + writers.stream().map(ModelledWriter::acknowledged).toList());
  }

  private void pause(ProcessCluster cluster) throws Exception {
    for (int node = 0; node < cluster.size(); node++) {
      assertRuns(cluster, node);
      cluster.pause(node);
    }
  }

  private void check(ProcessCluster cluster) throws IOException {
    start(cluster);
    writers.forEach(ModelledWriter::check);
  }

  private void start(ProcessCluster cluster) throws IOException {
    cluster.startAll();
    for (int node = 0; node < cluster.size(); node++) {
      int each = node;
      ProcessCluster.await(
          "node " + node + " is ready", () -> !cluster.isRunning(each) || cluster.isReady(each));
      assertRuns(cluster, node);
    }
  }

  private void assertRuns(ProcessCluster cluster, int node) throws IOException {
    Path log = folder.resolve("node" + node + ".log");
    assertEquals(
        List.of(), Files.readAllLines(log).stream().filter(TROUBLE.asPredicate()).toList());
    assertTrue(cluster.isRunning(node), "node " + node + " has ended; see " + log);
  }

  private static void awaitResharding(ProcessCluster cluster) {
    ProcessCluster.await(
        "splits and merges have ended",
        () -> cluster.admin(0, "GET", "/admin/operations").required("running").isEmpty());
  }
}
