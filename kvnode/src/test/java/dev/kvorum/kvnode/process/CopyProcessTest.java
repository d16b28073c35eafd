package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.cli.Typed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** {@code kv keyspaces copy} and read-only keyspaces, between two real nodes. */
@Tag("process")
@Timeout(900)
class CopyProcessTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private ProcessCluster source;
  private ProcessCluster target;

  @Test
  void aCopyHasTheKeysEtagsAndExpiryTimesOfTheOriginal() throws Exception {
    try (var first = ProcessCluster.ready(folder.resolve("a"), 1);
        var second = ProcessCluster.ready(folder.resolve("b"), 1)) {
      source = first;
      target = second;
      kv(source, 0, "keyspaces create orders --shards 3 --quota 1Gi");
      kv(source, 0, "bench fill --keyspace orders --keys 2000");
      kv(source, 0, "put --keyspace orders lease v --ttl 2d");

      toAnotherCluster();
      toAnotherEngine();
      ofALeaderlessKeyspace();
    }
  }

  private void toAnotherCluster() {
    assertHas("the source: ", kv(target, 1, "keyspaces copy odrers FROM").err());
    Typed copied = kv(target, 0, "keyspaces copy orders --shards 2 FROM");
    assertHas("2,001 rows", copied.out());
    assertHas("lacks its writes since", copied.err());
    assertEquals(rows(source, "orders"), rows(target, "orders"));
    assertHas("\"ttlMs\":172", kv(target, 0, "export --keyspace orders --prefix lease").out());
    assertHas("--replace replaces", kv(target, 3, "keyspaces copy orders FROM").err());
    kv(target, 0, "keyspaces copy orders --as default FROM");
    assertEquals(rows(source, "orders"), rows(target, "default"));
  }

  private void toAnotherEngine() throws IOException {
    assertEquals(List.of("5", "5"), addOnce());
    String before = rows(source, "orders");
    assertHas("--read-only", kv(source, 3, "keyspaces copy orders --engine lmdb --replace").err());
    kv(source, 0, "keyspaces set orders --read-only");
    assertHas("read-only", kv(source, 0, "keyspaces list").out());
    assertHas("is read-only", kv(source, 3, "put --keyspace orders k v --timeout 1s").err());

    kv(source, 0, "keyspaces copy orders --engine lmdb --replace");

    assertEquals(before, rows(source, "orders"));
    assertEquals("lmdb", source.admin(0, "GET", "/admin/keyspaces/orders").path("engine").asText());
    kv(source, 0, "put --keyspace orders k v");
    assertEquals(List.of("5", "5"), addOnce(), "a write that is repeated in the copy counts once");
  }

  /** Sends the same two writes each time, of a writer and with an idempotency key. */
  private List<String> addOnce() throws IOException {
    try (var http = new RawHttp(source.clientPort(0), 60_000)) {
      return List.of(
          http.send("PATCH", "/kv/orders/a?add=5&writer=AAAAAAAAAAAAAAAAAAAAAQ.1", Map.of(), "")
              .body(),
          http.send("PATCH", "/kv/orders/b?add=5", Map.of("Idempotency-Key", "once"), "").body());
    }
  }

  private void ofALeaderlessKeyspace() {
    kv(source, 0, "keyspaces create carts --mode leaderless --shards 2");
    kv(source, 0, "bench fill --keyspace carts --keys 100");
    kv(target, 0, "keyspaces copy carts FROM");
    assertEquals(rows(source, "carts"), rows(target, "carts"));
  }

  /** With their ETags, and without the time that they have left. */
  private String rows(ProcessCluster cluster, String keyspace) {
    String rows = kv(cluster, 0, "scan --json --keyspace " + keyspace).out();
    assertHas("etag", rows);
    return rows.replaceAll("\"(ttlMs|expiresAtMillis)\":\\d+", "");
  }

  private Typed kv(ProcessCluster cluster, int exitCode, String words) {
    return new KvRunner(cluster, 0)
        .run(exitCode, words.replace("FROM", "--from 127.0.0.1:" + source.adminPort(0)).split(" "));
  }

  private static void assertHas(String words, String text) {
    assertTrue(text.contains(words), text);
  }
}
