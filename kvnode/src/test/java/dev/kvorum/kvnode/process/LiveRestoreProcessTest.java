package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.cli.Typed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Restores into keyspaces that are in use, on a real node. */
@Tag("process")
@Tag("slow")
@Timeout(900)
class LiveRestoreProcessTest {

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private ProcessCluster cluster;

  @Test
  void aRestoreKeepsWhatTheLiveKeyspaceNeeds() throws Exception {
    try (var started = ProcessCluster.ready(folder, 1)) {
      cluster = started;
      kv(0, "keyspaces create orders --shards 2 --ttl 1h");
      anImportSaysThatKeysWillExpire();
      kv(0, "put --keyspace orders open/lease v --ttl 2d");
      new KvRunner(cluster, 0)
          .in(new byte[1 << 20])
          .run(0, "put --keyspace orders --ttl none --key64 _wA -".split(" "));
      kv(0, "backup create --to DIR");

      aReplacedOrFilledKeyspaceKeepsItsHistory();
      aPrefixComesBackWithItsOwnTtls();
      aBinaryPrefixGoesIntoALeaderlessKeyspace();
      aDamagedBackupWritesNothing();
    }
  }

  private void anImportSaysThatKeysWillExpire() {
    assertHas("3000 lines have no TTL", importKeys("--keyspace orders"));
    assertFalse(importKeys("--keyspace orders --ttl none").contains("TTL"));
    assertFalse(importKeys("--keyspace default").contains("TTL"));
  }

  private void aReplacedOrFilledKeyspaceKeepsItsHistory() {
    kv(0, "keyspaces set orders --history 1h --history-keeps renewals");
    assertHas(
        "\"keyspace orders keeps a history of 1h with renewals",
        restore(0, "--replace --json").out());
    kv(0, "keyspaces create empty --history 2h --history-keeps values");
    assertHas("the backup has no history", restore(0, "--as empty").err());
    assertEquals("1h renewals", history("orders"));
    assertEquals("2h values", history("empty"));

    kv(0, "backup create --to DIR");
    kv(0, "keyspaces set orders --history 3h");
    kv(0, "keyspaces set empty --history 10m");
    restore(0, "--replace");
    restore(0, "--as empty --replace");
    assertEquals("3h renewals", history("orders"));
    assertEquals("1h values", history("empty"));
  }

  private void aPrefixComesBackWithItsOwnTtls() {
    kv(0, "backup create --to DIR");
    kv(0, "delete --keyspace orders open/0");
    kv(0, "backup create --to DIR --incremental");
    kv(0, "delete --keyspace orders --prefix open/ --yes");
    kv(0, "put --keyspace orders open/1 newer");

    String counts = " restored: 2999 written, 1 existing left alone, 0 expired, from increment";
    restore(3, "--prefix open/ --cluster 1-1-1-1-1");
    assertHas("would be" + counts, restore(0, "--prefix open/ --dry-run").out());
    assertHas("is" + counts, restore(0, "--prefix open/").out());
    assertHas("\"written\":0,\"existing\":3000", restore(0, "--prefix open/ --json").out());
    assertEquals("newer", kv(0, "get --keyspace orders open/1").out());

    kv(0, "delete --keyspace orders open/2");
    assertHas("3000 written, 2999 of them over", restore(0, "--prefix open/ --overwrite").out());
    assertEquals("old", kv(0, "get --keyspace orders open/1").out());
    String expiring =
        kv(0, "export --keyspace orders")
            .out()
            .lines()
            .filter(line -> line.contains("ttlMs"))
            .collect(Collectors.joining("\n"));
    assertTrue(expiring.matches(".*open/lease.*ttlMs\":17\\d{7},.*"), expiring);
    assertHas("no key had this prefix", restore(0, "--prefix opne/").err());
  }

  private void aBinaryPrefixGoesIntoALeaderlessKeyspace() {
    String options = "--prefix64 _w --as carts --overwrite";
    assertHas("no keyspace carts", restore(1, options).err());
    kv(0, "keyspaces create carts --mode leaderless --shards 1");
    assertHas("1 written, 0 expired", restore(0, options).out());
    assertHas("1 written, 1 of them", restore(0, options + " --dry-run").out());
    assertEquals(1 << 20, kv(0, "get --keyspace carts --key64 _wA").outBytes().length);
  }

  /** The increment is read first, and has a key of the prefix. */
  private void aDamagedBackupWritesNothing() throws IOException {
    kv(0, "put --keyspace orders late v");
    String point = kv(0, "backup create --to DIR --incremental").out().split(" ", -1)[1];
    kv(0, "delete --keyspace orders late");
    try (var files = Files.walk(folder.resolve("backups"), 4)) {
      for (Path part : files.filter(file -> file.toString().endsWith(".gz")).toList()) {
        Files.writeString(part, "damaged");
      }
    }
    assertHas(
        "damaged",
        kv(3, "backup restore " + point + " --in DIR --keyspace orders --prefix late").err());
    kv(1, "get --keyspace orders late");
  }

  private String importKeys(String options) {
    String rows =
        IntStream.range(0, 3000)
            .mapToObj("open/%d,old\n"::formatted)
            .collect(Collectors.joining("", "key,value\n", ""));
    return new KvRunner(cluster, 0)
        .in(rows.getBytes(StandardCharsets.UTF_8))
        .run(0, ("import - " + options).split(" "))
        .err();
  }

  private String history(String keyspace) {
    JsonNode json = cluster.admin(0, "GET", "/admin/keyspaces/" + keyspace);
    return json.path("history").asText() + " " + json.path("historyKeeps").asText();
  }

  private Typed restore(int exitCode, String options) {
    return kv(exitCode, "backup restore latest --in DIR --keyspace orders " + options);
  }

  private Typed kv(int exitCode, String words) {
    return new KvRunner(cluster, 0)
        .run(exitCode, words.replace("DIR", folder.resolve("backups").toString()).split(" "));
  }

  private static void assertHas(String words, String text) {
    assertTrue(text.contains(words), text);
  }
}
