package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.From;
import dev.kvorum.client.Keyspace;
import dev.kvorum.client.Kvorum;
import dev.kvorum.client.Lock;
import dev.kvorum.client.Mirror;
import dev.kvorum.kvnode.cli.Typed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Watches, mirrors and locks of the Java client, and the verbs of {@code kv}, with real nodes. */
@Tag("process")
@Tag("slow")
@Timeout(900)
class ClientWatchAndLockTest {

  private static final Duration TTL = Duration.ofMinutes(1);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private static Path folder;

  @AutoClose private static ProcessCluster cluster;
  private static String endpoints;

  @BeforeAll
  static void start() throws IOException {
    cluster = ProcessCluster.ready(folder, 3);
    cluster.admin(0, "PUT", "/admin/keyspaces/default", "{\"history\":\"1h\"}");
    endpoints =
        IntStream.range(0, cluster.size())
            .mapToObj(node -> "http://127.0.0.1:" + cluster.clientPort(node))
            .collect(Collectors.joining(","));
  }

  private static Kvorum client() {
    return Kvorum.builder().endpoints(endpoints).timeout(Duration.ofSeconds(60)).build();
  }

  private static Typed typed() {
    return Typed.with("KVORUM_ENDPOINTS", endpoints);
  }

  private static String kv(int code, String words) {
    Typed typed = typed();
    assertEquals(code, typed.run((words + " --timeout 1m").split(" ")), typed::err);
    return typed.out();
  }

  @Test
  void aWatchAMirrorAndALockOutlastTheKillOfEachNode() throws Exception {
    try (Kvorum client = client()) {
      Keyspace shop = client.keyspace("default");
      shop.put("cfg/0", "first");
      Map<String, String> expected = new TreeMap<>(Map.of("cfg/0", "first"));
      Set<String> watched = ConcurrentHashMap.newKeySet();
      shop.watch("cfg/", From.NOW, change -> watched.add(change.toString()));
      Mirror mirror = shop.mirror("cfg/");
      assertEquals(expected, mirror.toMap());
      Lock lock = shop.lock("kills", TTL, TTL);
      for (int node = 0; node < cluster.size(); node++) {
        cluster.kill(node);
        String gone = "cfg/" + node;
        String added = "cfg/" + (node + 1);
        shop.delete(gone);
        shop.put(added, "x");
        expected.remove(gone);
        expected.put(added, "x");
        ProcessCluster.await("the mirror follows", () -> mirror.toMap().equals(expected));
        ProcessCluster.await(
            "the watch reports",
            () -> watched.containsAll(List.of("DELETE " + gone, "PUT " + added)));
        if (node == 0) { // the lock's connection has gone to this one
          Duration fresh = TTL.multipliedBy(7).dividedBy(10);
          ProcessCluster.await("the lock ages", () -> lock.timeLeft().compareTo(fresh) < 0);
          ProcessCluster.await("a renewal", () -> lock.timeLeft().compareTo(fresh) > 0);
        }
        cluster.revive(node);
        cluster.awaitReady();
      }
      assertFalse(watched.contains("PUT cfg/0"));
      assertTrue(shop.tryLock("kills", TTL, Duration.ZERO).isEmpty());
      assertTrue(lock.release());
    }
  }

  @Test
  void aHolderThatHasLostItsLockWritesNothing() {
    try (Kvorum client = client()) {
      Keyspace shop = client.keyspace("default");
      Lock first = shop.lock("{job}/lock", TTL, TTL);
      shop.atomic().holding(first).put("{job}/state", "first").commit();
      shop.delete("{job}/lock");
      Lock second = shop.lock("{job}/lock", TTL, TTL);
      assertTrue(second.token().compareTo(first.token()) > 0);
      assertFalse(
          shop.atomic().holding(first).put("{job}/state", "late").tryCommit().isCommitted());
      assertEquals("first", shop.get("{job}/state").orElseThrow().text());
      assertFalse(first.release());
      assertTrue(second.release());
    }
  }

  @Test
  void kvAddsListsCountsAndDeletes() {
    assertEquals("1\n", kv(0, "add n/a"));
    assertEquals("-4\n", kv(0, "add n/a -5 --min -4"));
    assertEquals("", kv(1, "add n/a -1 --min -4"));
    String rows =
        IntStream.range(0, 900)
            .mapToObj(row -> "n/eu/" + row % 600 + "," + row + "\n")
            .collect(Collectors.joining("", "key,value\n", ""));
    Typed imported = typed().in(rows.getBytes(StandardCharsets.UTF_8));
    assertEquals(0, imported.run("import", "-"), imported::err);
    assertEquals("899", kv(0, "get n/eu/299"));
    assertEquals("n/a\nn/eu/\n", kv(0, "scan --prefix n/ --delimiter /"));
    assertEquals("n/a\nn/eu/0\n", kv(0, "scan --prefix n/ --keys-only --limit 2"));
    assertEquals("601\n", kv(0, "scan --prefix n/ --count"));
    assertEquals("deleted 600 keys\n", kv(0, "delete --prefix n/eu/ --yes"));
    assertEquals("n/a\t-4\n", kv(0, "scan --prefix n/"));
  }

  @Test
  void kvGetLeavesAPausedNode() throws Exception {
    kv(0, "put paused here");
    cluster.pause(0);
    try {
      assertEquals("here", kv(0, "get paused"));
    } finally {
      cluster.resume(0);
    }
  }
}
