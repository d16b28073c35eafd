package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.FreePorts;
import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.tls.KeyFiles;
import dev.kvorum.kvnode.tls.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real nodes of the last release are upgraded one by one during writes, go back, and are upgraded
 * for good.
 */
@Tag("slow")
@Tag("process")
@Timeout(1800)
@EnabledIfSystemProperty(
    named = "process.released",
    matches = ".+",
    disabledReason = "-Dprocess.released names no bin/kv of the last release")
class UpgradeProcessTest {

  private static final int NODES = 3;
  private static final int RELEASED_LEVEL = FeatureLevel.OLDEST;
  private static final int KEYS_PER_STEP = 10;
  private static final int VALUES_OF_A_KIND = 40;
  private static final List<String> KEYSPACES =
      List.of("default", "lmdb", "leveldb", "memory", KeyspaceWriter.LEADERLESS);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final int adminTlsPort = FreePorts.first(1);
  private Optional<KeyFiles> tls = Optional.empty();
  private Function<List<String>, ProcessBuilder> version = UpgradeProcessTest::released;
  private List<String> flags = List.of();
  private ProcessCluster cluster;

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void anOpenClusterIsUpgradedAndCanGoBack() throws Exception {
    start();
    upgrade(Map.of());
  }

  @Test
  void aClosedClusterIsUpgradedAndCanGoBack() throws Exception {
    var authority = new TestCa("cluster");
    tls = Optional.of(authority.write(folder.resolve("tls"), authority.issue()));
    start();
    kv("users", "add", "writer", "--grant=*::read,write");
    upgrade(Map.of("Authorization", "Bearer " + kv("tokens", "create", "writer").strip()));
  }

  @Test
  void nodesAreUpgradedGoBackAndAreUpgradedAgainWithinOneSplitAndOneMerge() throws Exception {
    flags = List.of("--background-rate=1Mi");
    start();
    var keyspace = new LargeKeyspace(cluster, "large", 40);
    kv("keyspaces", "create", "large", "--shards=1");
    keyspace.fill();
    for (int shards : List.of(2, 1)) {
      killAllAndStart(UpgradeProcessTest::released);
      kv("shards", "set", Integer.toString(shards), "--keyspace=large", "--no-wait");
      ProcessCluster.await("the release has begun the copy", keyspace::isBeingCopied);
      killAllAndStart(PackagedNode::command);
      ProcessCluster.await("this build goes on with the copy", keyspace::isBeingCopied);
      killAllAndStart(UpgradeProcessTest::released);
      ProcessCluster.await("the release goes on with the copy", keyspace::isBeingCopied);
      killAllAndStart(PackagedNode::command);
      ProcessCluster.await("the copy has ended", () -> keyspace.isSettledWith(shards));
      keyspace.check();
    }
    assertNoErrorsLogged();
  }

  @Test
  void theReleaseRestoresABackupAndAnIncrementOfThisBuild() throws Exception {
    start();
    killAllAndStart(PackagedNode::command);
    Path backups = folder.resolve("backups");
    kv("keyspaces", "set", "default", "--history=1h", "--history-keeps=renewals");
    for (String source : List.of("cut", "increment")) {
      putValuesWithAndWithoutRepeats(source);
      String made = kv("backup", "create", "--incremental", "--to=" + backups, "--json");
      assertTrue(made.contains("\"source\":\"" + source + "\""), made);
    }
    List<String> rows = kv("export", "--snapshot").lines().toList();
    assertEquals(4 * VALUES_OF_A_KIND, rows.size());

    killAllAndStart(UpgradeProcessTest::released);
    kvOfRelease(
        "backup", "restore", "latest", "--in=" + backups, "--keyspace=default", "--as=copy");

    List<String> restored = kv("export", "--snapshot", "--keyspace=copy").lines().toList();
    assertTrue(rows.equals(restored), "the copy differs, and has " + restored.size() + " rows");
  }

  /** A backup packs the two kinds in different ways. Each kind fills several members of a part. */
  private void putValuesWithAndWithoutRepeats(String prefix) throws IOException {
    var random = new SplittableRandom(prefix.hashCode());
    var bytes = new byte[100_000];
    try (var http = new RawHttp(cluster.clientPort(0), 90_000)) {
      for (int i = 0; i < 2 * VALUES_OF_A_KIND; i++) {
        random.nextBytes(bytes);
        String value =
            i < VALUES_OF_A_KIND
                ? Base64.getEncoder().encodeToString(bytes)
                : "text".repeat(30_000);
        String path = "/kv/default/%s/%03d?timeout=60s".formatted(prefix, i);
        RawHttp.Answer answer = http.send("PUT", path, Map.of(), value);
        assertEquals(201, answer.status(), answer::body);
      }
    }
  }

  private void killAllAndStart(Function<List<String>, ProcessBuilder> next) throws Exception {
    cluster.killAll();
    version = next;
    cluster.startAll();
    cluster.awaitReady();
  }

  private void start() throws IOException {
    cluster = ProcessCluster.of(arguments -> version.apply(withFlags(arguments)), folder, NODES);
    cluster.startAll();
    cluster.awaitReady();
    ProcessCluster.await("the level of the release", () -> usesLevel(RELEASED_LEVEL));
    kv("keyspaces", "set", "default", "--history=1h");
    for (String name : KEYSPACES.subList(1, KEYSPACES.size())) {
      String option = name.equals(KeyspaceWriter.LEADERLESS) ? "--mode" : "--engine";
      kv("keyspaces", "create", name, option, name, "--shards=1");
    }
  }

  private void upgrade(Map<String, String> credentials) throws Exception {
    try (var writer = new KeyspaceWriter(cluster, KEYSPACES, credentials)) {
      writer.awaitMore(KEYS_PER_STEP);
      roll(PackagedNode::command, writer, "lmdb");
      roll(UpgradeProcessTest::released, writer, "leveldb");
      writer.check();
      roll(PackagedNode::command, writer, "memory");

      kv("upgrade", "finish");
      assertTrue(usesLevel(FeatureLevel.NEWEST));
      writer.awaitMore(KEYS_PER_STEP);
      assertNoErrorsLogged();
      assertReleaseRefusesDisk(1);
      writer.awaitMore(KEYS_PER_STEP);
      writer.check();
      System.out.println("upgraded, back, and upgraded for good: " + writer.summary());
    }
  }

  /**
   * The second node is killed, so that one version replays the log of the other. Both versions take
   * part in a split and in a backup. A merge would wait for minutes, as restarts let the times of
   * shards with TTLs drift apart.
   */
  private void roll(
      Function<List<String>, ProcessBuilder> next, KeyspaceWriter writer, String splitKeyspace)
      throws Exception {
    version = next;
    for (int node = 0; node < NODES; node++) {
      if (node == 1) {
        kv("keyspaces", "set", splitKeyspace, "--shards=2");
        kv("backup", "create", "--to=" + folder.resolve("backups"));
        cluster.kill(node);
      } else {
        cluster.takeDown(node);
      }
      cluster.revive(node);
      writer.awaitMore(KEYS_PER_STEP);
    }
    assertTrue(usesLevel(RELEASED_LEVEL), "the upgrade stays open");
  }

  private void assertReleaseRefusesDisk(int node) throws Exception {
    cluster.kill(node);
    version = UpgradeProcessTest::released;
    cluster.start(node);
    ProcessCluster.await("the release ends", () -> !cluster.isRunning(node));
    assertNotEquals(0, cluster.exitCode(node));
    assertTrue(log(node).contains("start the version that the other nodes run"));
    version = PackagedNode::command;
    cluster.revive(node);
  }

  /** A node logs an exception for a request or a document that it doesn't know. */
  private void assertNoErrorsLogged() throws IOException {
    for (int node = 0; node < NODES; node++) {
      assertEquals(
          List.of(),
          log(node)
              .lines()
              .filter(
                  line ->
                      line.matches(
                          ".*(level=error|IllegalArgumentException|newer version|Unrecognized).*"))
              .toList());
    }
  }

  private String log(int node) throws IOException {
    return Files.readString(folder.resolve("node" + node + ".log"));
  }

  private static ProcessBuilder released(List<String> arguments) {
    return ReleasedNode.LAST.command(arguments);
  }

  private List<String> withFlags(List<String> arguments) {
    boolean isFirst = arguments.contains("--data=" + cluster.data(0));
    List<String> all = new ArrayList<>(arguments);
    all.addAll(flags);
    tls.ifPresent(
        files ->
            all.addAll(
                List.of(
                    "--tls-nodes=required",
                    "--access=enforced",
                    "--tls-cert=" + files.certificate(),
                    "--tls-key=" + files.key(),
                    "--tls-ca=" + files.ca(),
                    "--tls-name=" + TestCa.NAME,
                    "--client-tls-port=0",
                    "--admin-tls-port=" + (isFirst ? adminTlsPort : 0))));
    return all;
  }

  private boolean usesLevel(int level) {
    return kv("upgrade", "--json").startsWith("{\"level\":" + level + ",");
  }

  private void kvOfRelease(String... words) throws Exception {
    ProcessBuilder command = released(List.of(words)).redirectErrorStream(true);
    command.environment().put("KVORUM_ADMIN", "127.0.0.1:" + cluster.adminPort(0));
    Process process = command.start();
    String said = process.inputReader().readAllAsString();
    assertEquals(0, process.waitFor(), said);
  }

  /** Runs this build's command line as an administrator, on the first node. */
  private String kv(String... words) {
    Typed typed = Typed.with("KVORUM_ADMIN", "127.0.0.1:" + cluster.adminPort(0));
    tls.ifPresent(
        files ->
            typed
                .and("KVORUM_ADMIN", "https://127.0.0.1:" + adminTlsPort)
                .and("KVORUM_CA", files.ca().toString())
                .and("KVORUM_CERT", files.certificate().toString())
                .and("KVORUM_KEY", files.key().toString()));
    assertEquals(0, typed.run(words), typed::err);
    return typed.out();
  }
}
