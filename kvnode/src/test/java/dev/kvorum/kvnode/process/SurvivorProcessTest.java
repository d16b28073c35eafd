package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.cli.Typed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Five nodes, of which the last two are lost, and with them the majority of some shards. */
@Tag("process")
@Tag("slow")
class SurvivorProcessTest {
  private static final int KEYS = 100;
  private static final String GIVE_UP = " --give-up node3 --give-up node4";

  @TempDir private Path folder;
  @AutoClose private EmbeddedCluster cluster;

  @BeforeEach
  void start() throws Exception {
    cluster = new EmbeddedCluster(folder, 5, Map.of("dead-after", "5s", "form-shards", "5"));
    cluster.startAll();
    cluster.await(Duration.ofSeconds(1), cluster::unrest);
  }

  @Test
  void lostShardsGoOnFromTheirSurvivorsWhileTheOthersServe() throws Exception {
    cluster.createKeyspace("salvaged", 3, "--shards 5 --engine lmdb");
    cluster.createKeyspace("carts", 3, "--shards 5 --mode leaderless");
    cluster.await(Duration.ofSeconds(1), cluster::unrest);
    List<String> keyspaces = List.of("default", "salvaged", "carts");
    for (String keyspace : keyspaces) {
      for (int i = 0; i < KEYS; i++) {
        assertTrue(cluster.send("PUT", "/kv/%s/k%d".formatted(keyspace, i), "old").status() < 300);
      }
    }
    kv(0, "shards compare");
    cluster.stop(3);
    cluster.stop(4);
    cluster.await(
        Duration.ZERO, () -> unless("Bring node3, node4 back|Bring node4, node3 back", warnings()));

    String shown = kv(3, "keyspaces recover default");
    assertHas("replica \\d+ on node[0-2] survives, with .*; its last write was .* ago", shown);
    assertHas("kv keyspaces recover default --from-survivors --give-up node[34]", shown);
    assertHas("may come back", kv(3, "keyspaces recover default --from-survivors --yes"));
    assertHas(
        "(?s)granted twice.*was not typed",
        kv(3, "keyspaces recover default --from-survivors" + GIVE_UP));
    assertHas("has a copy|survives", kv(3, "keyspaces recover default --lost --yes" + GIVE_UP));
    assertHas("\"phase\":\"active\"", cluster.admin("/admin/keyspaces/default/lost").toString());

    List<String> acknowledged = new ArrayList<>();
    var recovery =
        new FutureTask<>(
            () -> {
              String command =
                  "keyspaces recover default --from-survivors --yes --save-to -" + GIVE_UP;
              kv(0, command + " --step SAVE");
              assertHas("without any replica", kv(3, "keyspaces recover default --lost --yes"));
              return kv(0, command);
            });
    Thread.startVirtualThread(recovery);
    for (int i = 0; !recovery.isDone(); i++) {
      if (cluster.send("PUT", "/kv/default/new%d?timeout=100ms".formatted(i), "old").status()
          == 201) {
        acknowledged.add("new" + i);
      }
    }
    assertHas("serves all its hashes again", recovery.get());
    assertFalse(acknowledged.isEmpty(), "the other shards serve");
    assertHasKeys("default");
    for (String key : acknowledged) {
      assertEquals("old", cluster.send("GET", "/kv/default/" + key, "").body(), key);
    }
    assertHas("has lost no shard", kv(0, "keyspaces recover default --from-survivors" + GIVE_UP));

    followTheWayOfALeaderlessKeyspace();
    salvageAfterAFence();
  }

  private void followTheWayOfALeaderlessKeyspace() throws Exception {
    List<String> commands =
        kv(3, "keyspaces recover carts --from-survivors --yes")
            .lines()
            .filter(line -> line.matches(" +kv .*"))
            .map(line -> line.strip().substring("kv ".length()))
            .toList();
    assertEquals(4, commands.size(), commands::toString);
    for (String command : commands) {
      if (command.startsWith("keyspaces")) {
        kv(0, command + " --yes --save-to -");
      } else {
        String file = folder.resolve("saved.ndjson").toString();
        kv(
            0,
            command.replace("saved.ndjson", file) + " --endpoints 127.0.0.1:" + cluster.port(0, 0));
      }
    }
    assertHasKeys("carts");
  }

  /** The three nodes that are left each have all keys but those of other nodes' survivors. */
  private void salvageAfterAFence() throws Exception {
    kv(0, "keyspaces recover salvaged --lost --fence-only --yes --save-to -");
    Path to = folder.resolve("backups");
    List<String> ids = new ArrayList<>();
    for (int node = 0; node < 3; node++) {
      cluster.stop(node);
    }
    for (int node = 0; node < 3; node++) {
      ids.add(salvage(cluster.data(node), to));
    }
    for (int node = 0; node < 3; node++) {
      cluster.start(node);
    }
    cluster.await(Duration.ofSeconds(1), () -> unless("KvorumShardLost", warnings()));
    kv(
        0,
        "backup restore %s --keyspace salvaged --as found --in %s"
            .formatted(String.join(" ", ids), to));
    assertHasKeys("found");
    kv(0, "keyspaces recover salvaged --from-survivors --yes --save-to -");
    assertHasKeys("salvaged");
  }

  private String salvage(Path data, Path to) throws Exception {
    List<String> words =
        List.of(
            "backup",
            "salvage",
            "--data=" + data,
            "--scratch=" + folder.resolve("scratch"),
            "--to=" + to);
    Process salvage = PackagedNode.command(words).redirectErrorStream(true).start();
    String said = new String(salvage.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, salvage.waitFor(), said);
    return Pattern.compile("backup (\\S+) is verified")
        .matcher(said)
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }

  private void assertHasKeys(String keyspace) throws IOException {
    for (int i = 0; i < KEYS; i++) {
      String path = "/kv/%s/k%d?timeout=20s".formatted(keyspace, i);
      assertEquals("old", cluster.send("GET", path, "").body(), path);
    }
  }

  private String warnings() throws IOException {
    return cluster.admin("/admin/overview").path("warnings").toString();
  }

  private String kv(int exit, String command) {
    Typed typed = SickCluster.kvAt(cluster.port(0, 1), exit, command);
    return typed.out() + typed.err();
  }

  private static String unless(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).find() ? "" : "no " + pattern + " in " + text;
  }

  private static void assertHas(String pattern, String text) {
    assertEquals("", unless(pattern, text));
  }
}
