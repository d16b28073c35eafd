package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.node.ValueDamage;
import dev.kvorum.kvnode.shard.machine.SplitAndMergeTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code kv shards compare} and {@code replace} with real nodes, and a keyspace for each engine.
 */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class ComparisonProcessTest {
  private static final int DAMAGED = 2;

  /** In the upper half of the hashes, so a split gives it to the child. */
  private static final String KEY = SplitAndMergeTest.keyIn(HashRange.even(2).getLast(), 0);

  private final List<String> engines = ProcessFaultsTest.engines();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private ProcessCluster cluster;

  @Test
  void oneChangedValueIsFoundNamedAndRepaired() throws Exception {
    try (var nodes = ProcessCluster.ready(folder, 3)) {
      cluster = nodes;
      engines.forEach(this::createKeyspace);
      ProcessCluster.await("the children to have their own data", this::isSettled);
      kv(0, "shards", "compare");

      damage();
      String found = compareBesideBackups();

      String node = cluster.awaitStatus(DAMAGED).path("name").asText();
      assertEquals(engines.size(), found.split("differs on").length - 1, found);
      for (String engine : engines) {
        String shard = child(engine).id();
        String repair = "shards replace %s --node %s".formatted(shard, node);
        String named = "shard %s of %s differs on %s\n  value %s\n  to repair: kv %s\n";
        assertTrue(found.contains(named.formatted(shard, engine, node, KEY, repair)), found);
        assertEquals("right", readOnDamagedNode(engine), "a suspect gets no reads");
        kv(0, repair.split(" "));
      }

      kv(0, "shards", "compare");
      engines.forEach(engine -> assertEquals("right", readOnDamagedNode(engine)));
    }
  }

  /** A split's child has the key in its engine's files or its snapshot, and not in its log. */
  private void createKeyspace(String engine) {
    kv(0, "keyspaces", "create", engine, "--engine", engine, "--shards", "1");
    kv(0, "put", "--keyspace", engine, "--timeout", "60s", KEY, "right");
    kv(0, "shards", "set", "2", "--keyspace", engine);
  }

  private boolean isSettled() {
    return clusterInfo().shards().stream()
        .flatMap(shard -> shard.replicas().stream())
        .allMatch(replica -> replica.heard().orElse(false) && !replica.adopting().orElse(false));
  }

  private void damage() throws IOException, InterruptedException {
    String node = cluster.awaitStatus(DAMAGED).path("nodeId").asText();
    cluster.takeDown(DAMAGED);
    for (String engine : engines) {
      ClusterInfo.Replica replica =
          child(engine).replicas().stream()
              .filter(each -> each.node().equals(node))
              .findFirst()
              .orElseThrow();
      ValueDamage.flip(
          cluster.data(DAMAGED),
          EngineKind.valueOf(engine.toUpperCase(Locale.ROOT)),
          Long.parseLong(replica.replica()),
          KEY);
    }
    cluster.revive(DAMAGED);
    ProcessCluster.await("the node to be heard again", this::isSettled);
  }

  private String compareBesideBackups() {
    var comparison =
        CompletableFuture.supplyAsync(() -> kv(1, "shards", "compare"), Thread::startVirtualThread);
    do {
      String said = kv(0, "backup", "create", "--to", folder.resolve("backups").toString());
      assertTrue(said.contains("is verified"), said);
    } while (!comparison.isDone());
    return comparison.join();
  }

  private String readOnDamagedNode(String keyspace) {
    return kv(0, "get", "--keyspace", keyspace, "--timeout", "60s", KEY).strip();
  }

  private ClusterInfo.Shard child(String keyspace) {
    return clusterInfo().shards().stream()
        .filter(shard -> shard.keyspace().equals(keyspace) && shard.hashFrom() > 0)
        .findFirst()
        .orElseThrow();
  }

  private ClusterInfo clusterInfo() {
    return AdminJson.read(cluster.admin(0, "GET", "/admin/cluster"), ClusterInfo.class);
  }

  /** Requests for keys go to the damaged node. */
  private String kv(int code, String... arguments) {
    Typed typed =
        Typed.with("KVORUM_ADMIN", "127.0.0.1:" + cluster.adminPort(DAMAGED))
            .and("KVORUM_ENDPOINTS", "127.0.0.1:" + cluster.clientPort(DAMAGED));
    int exit = typed.run(arguments);
    if (exit == ExitCode.UNKNOWN.number() || typed.err().contains("(503)")) {
      throw new OutOfTime(typed.err());
    }
    assertEquals(code, exit, () -> typed.out() + typed.err());
    return typed.out();
  }
}
