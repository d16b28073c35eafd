package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Scanner;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keyspaces with one replica, whose last shard is on node 2 and whose first is not. */
@Tag("process")
@Tag("slow")
class LostShardProcessTest {
  private static final String SOUND = keyIn(0);
  private static final String LOST = keyIn(2);

  @TempDir private Path folder;
  @AutoClose private EmbeddedCluster cluster;

  @BeforeEach
  void start() throws Exception {
    cluster = new EmbeddedCluster(folder, 3, Map.of("dead-after", "5s", "form-shards", "1"));
    cluster.startAll();
    cluster.await(Duration.ofSeconds(1), cluster::unrest);
  }

  @Test
  void eachWayOutWorksAfterTheLossOfADisk() throws Exception {
    create("emptied", "--history 1h --history-keeps renewals");
    create("restored", "--engine lmdb");
    create("dropped", "--engine leveldb");
    create("waiting", "--engine memory");
    create("carts", "--mode leaderless");
    String backups = folder.resolve("backups").toString();
    kv(0, "backup create --to " + backups);
    long etag = etag(put("emptied", LOST, "old"));
    String cursor = watchCursor();

    cluster.stop(2);
    // Large, so that they need several pages.
    String lines =
        IntStream.range(0, 3)
            .mapToObj(
                i ->
                    "{\"key\":\"%s\",\"value\":\"%s\"}%n"
                        .formatted(
                            keysIn(0).skip(i).findFirst().orElseThrow(), "n".repeat(200_000)))
            .collect(Collectors.joining());
    String all = lines + "{\"key\":\"%s\",\"value\":\"new\"}".formatted(LOST);
    Thread.startVirtualThread(
        new FutureTask<>(() -> cluster.send("POST", "/kv/emptied?atomic=true&timeout=30s", all)));
    cluster.await(Duration.ZERO, () -> unless("in-transaction", get("emptied", SOUND).body()));
    cluster.stop(0); // the coordinator, which would release the locks
    Directories.delete(cluster.data(2));
    cluster.start(0);
    cluster.start(2);
    cluster.await(Duration.ZERO, () -> unless("Too few replicas are left", warnings()));
    awaitLostShardsMetric("emptied", 1);
    awaitLostShardsMetric("default", 0);

    assertHas("about 33 % of its keys", kv(3, "keyspaces recover emptied"));
    assertHas("was not typed", kv(3, "keyspaces recover emptied --lost"));
    assertHas(
        "cannot write",
        kv(3, "keyspaces recover emptied --lost --yes --save-to " + folder.resolve("no/file")));
    assertHas("whole hours", kv(2, "keyspaces drop emptied --lost --yes --keep 1m"));
    assertEquals(
        409,
        admin("POST", "/admin/keyspaces/emptied/lost/replace", "{\"shards\":[\"4\"]}").status(),
        "nothing is fenced");
    for (String name : List.of("emptied", "carts")) {
      kv(0, "keyspaces recover %s --lost --yes --fence-only --save-to -".formatted(name));
      for (String request :
          List.of(
              "GET /" + LOST + "?",
              "PUT /" + LOST + "?",
              "GET ?prefix=k&",
              "DELETE ?prefix=none&")) {
        RawHttp.Answer answer =
            cluster.send(
                request.split(" ")[0], "/kv/" + name + request.split(" ")[1] + "timeout=300ms", "");
        assertTrue(
            answer.status() == 503 || answer.body().contains("urn:kvorum:problem:no-"),
            request + answer);
      }
    }
    assertEquals(200, admin("GET", "/metrics", "").status());
    kv(0, "shards list");
    assertHas("--lost", kv(3, "keyspaces drop emptied --yes"));
    assertHas("no-leader", cluster.send("POST", "/kv/emptied?atomic=true&timeout=30s", all).body());
    assertHas("in-transaction", get("emptied", SOUND).body());

    Path file = folder.resolve("saved");
    assertHas(
        "saved to " + file, kv(0, "keyspaces recover emptied --lost --yes --save-to " + file));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    kv(0, "keyspaces recover carts --lost --yes");
    kv(0, "backup restore latest --keyspace restored --replace --lost --in " + backups);
    kv(0, "keyspaces drop dropped --lost --yes --keep 0h");
    assertEquals(202, admin("DELETE", "/admin/keyspaces/waiting?confirm=waiting", "").status());
    assertHas("kv keyspaces undrop", kv(3, "keyspaces recover waiting --lost --yes"));
    kv(0, "keyspaces undrop waiting");
    awaitOld("waiting", SOUND);
    kv(0, "keyspaces drop waiting --lost --yes");
    awaitOld("restored", LOST);
    for (String name : List.of("emptied", "carts")) {
      awaitOld(name, SOUND);
      assertEquals(404, get(name, LOST).status());
      assertTrue(etag(put(name, LOST, "new")) > etag);
    }
    assertEquals(410, cluster.send("GET", "/watch/emptied?from=" + cursor, "").status());
    assertHas("written whole", kv(0, "backup create --incremental --to " + backups));
    assertEquals(3, Files.readAllLines(file).size());
    assertEquals(
        200,
        cluster
            .send(
                "POST",
                "/kv/emptied?atomic=true",
                Files.readString(file).replaceAll("\"transaction\":[^,]*,", ""))
            .status());
    awaitWhole();
  }

  @Test
  void aNodeThatIsGivenUpCannotReviveItsShard() throws Exception {
    create("one", "--engine rocksdb");
    cluster.stop(2);
    cluster.await(Duration.ZERO, () -> unless("Bring node2 back", warnings()));
    assertHas("--give-up node2", kv(3, "keyspaces recover one --lost --yes"));
    assertHas("kv keyspaces recover one", kv(3, "nodes remove node2 --lost"));
    kv(0, "keyspaces recover one --lost --yes --give-up node2");
    cluster.start(2);
    try (var http = new RawHttp(cluster.port(2, 0), 60_000)) {
      assertEquals(
          503, http.send("PUT", "/kv/one/" + LOST + "?timeout=1s", Map.of(), "revived").status());
    }
    awaitWhole();
    assertEquals(404, get("one", LOST).status());
    try (Stream<Path> files = Files.list(cluster.data(2))) {
      salvageAndRestore(
          files
              .filter(each -> each.getFileName().toString().startsWith("removed-"))
              .findFirst()
              .orElseThrow(),
          "--as found");
    }
    awaitOld("found", LOST);
  }

  @Test
  void aDamagedOnlyReplicaIsGivenUpOrSalvaged() throws Exception {
    create("one", "--engine rocksdb");
    create("files", "--engine lmdb");
    cluster.stop(2);
    try (Stream<Path> files = Files.walk(cluster.data(2))) {
      FileDamage.HALVED.strike(
          files.filter(each -> each.endsWith("data.mdb")).findFirst().orElseThrow(),
          Optional.empty());
    }
    cluster.start(2);
    awaitLoss("files", "damaged");
    assertHas("node2 has damaged files", kv(0, "keyspaces recover files --lost --yes"));
    awaitWhole();
    awaitOld("one", LOST);
    kv(0, "keyspaces drop files --yes --keep 0h");

    for (int i = 0; i < 10; i++) {
      put("default", "filler", "x".repeat(60_000));
    }
    cluster.stop(2);
    try (Stream<Path> files = Files.list(cluster.data(2).resolve("wal"))) {
      Files.delete(
          files
              .filter(each -> each.toString().endsWith(".seg"))
              .max(Comparator.naturalOrder())
              .orElseThrow());
    }
    cluster.start(2);
    awaitLoss("one", "copies");
    assertHas("salvage that disk", kv(3, "keyspaces recover one --lost --yes"));
    assertHas("log of its node is damaged", kv(3, "keyspaces recover one --from-survivors --yes"));
    cluster.stop(2);
    cluster.await(Duration.ZERO, () -> unless("Bring node2 back", warnings()));
    salvageAndRestore(cluster.data(2), "--replace --lost --give-up node2");
    awaitOld("one", LOST);
  }

  private void salvageAndRestore(Path data, String options) throws Exception {
    Path to = folder.resolve("salvaged");
    Process salvage =
        PackagedNode.command(
                List.of(
                    "backup",
                    "salvage",
                    "--data=" + data,
                    "--scratch=" + folder.resolve("scratch"),
                    "--to=" + to))
            .redirectErrorStream(true)
            .start();
    String said = new String(salvage.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, salvage.waitFor(), said);
    kv(0, "backup restore latest --keyspace one --incomplete %s --in %s".formatted(options, to));
  }

  private void create(String name, String options) throws IOException {
    kv(0, "keyspaces create %s --shards 3 --replicas 1 %s".formatted(name, options));
    put(name, SOUND, "old");
    put(name, LOST, "old");
  }

  private String watchCursor() throws IOException {
    URI watch =
        URI.create("http://127.0.0.1:%d/watch/emptied?from=start".formatted(cluster.port(0, 0)));
    try (var events = new Scanner(watch.toURL().openStream(), StandardCharsets.UTF_8)) {
      return events.findAll("event: listed\nid: (.*)\n").findFirst().orElseThrow().group(1);
    }
  }

  private void awaitLoss(String keyspace, String member) throws Exception {
    cluster.await(
        Duration.ofSeconds(1),
        () ->
            unless(
                member + "\":[\"node2",
                cluster.admin("/admin/keyspaces/" + keyspace + "/lost").toString()));
  }

  private void awaitWhole() throws Exception {
    cluster.await(
        Duration.ofSeconds(1),
        () ->
            warnings().matches(".*Kvorum(Shard|Lock|Node|Data|Operation).*")
                    || cluster.admin("/admin/cluster").path("nodes").size() > 3
                ? warnings()
                : "");
  }

  private void awaitOld(String keyspace, String key) throws Exception {
    cluster.await(
        Duration.ZERO, () -> get(keyspace, key).status() == 503 ? keyspace + " doesn't serve" : "");
    assertEquals("old", get(keyspace, key).body());
  }

  private RawHttp.Answer get(String keyspace, String key) throws IOException {
    return cluster.send("GET", "/kv/%s/%s?timeout=2s".formatted(keyspace, key), "");
  }

  private RawHttp.Answer put(String keyspace, String key, String value) throws IOException {
    RawHttp.Answer answer =
        cluster.send("PUT", "/kv/%s/%s?timeout=30s".formatted(keyspace, key), value);
    assertTrue(answer.status() < 300, answer::toString);
    return answer;
  }

  private RawHttp.Answer admin(String method, String path, String body) throws IOException {
    try (var http = new RawHttp(cluster.port(0, 1), 60_000)) {
      return http.send(method, path, Map.of(), body);
    }
  }

  /** Only the leader of shard 0 has the sample. */
  private void awaitLostShardsMetric(String keyspace, int shards) throws Exception {
    String sample = "kvorum_lost_shards{keyspace=\"%s\",} %d.0".formatted(keyspace, shards);
    cluster.await(
        Duration.ZERO,
        () -> {
          List<String> samples = new ArrayList<>();
          for (int node = 0; node < 3; node++) {
            try (var http = new RawHttp(cluster.port(node, 1), 60_000)) {
              String metrics = http.send("GET", "/metrics", Map.of(), "").body();
              samples.addAll(metrics.lines().filter(sample::equals).toList());
            }
          }
          return samples.size() == 1 ? "" : samples.size() + " nodes have " + sample;
        });
  }

  private String warnings() throws IOException {
    return cluster.admin("/admin/overview").path("warnings").toString();
  }

  private String kv(int exit, String command) {
    Typed typed = SickCluster.kvAt(cluster.port(0, 1), exit, command);
    return typed.out() + typed.err();
  }

  private static long etag(RawHttp.Answer answer) {
    return Long.parseLong(answer.headers().get("etag").replace("\"", ""));
  }

  private static String unless(String part, String text) {
    return text.contains(part) ? "" : "no " + part + " in " + text;
  }

  private static void assertHas(String part, String text) {
    assertEquals("", unless(part, text));
  }

  private static String keyIn(int shard) {
    return keysIn(shard).findFirst().orElseThrow();
  }

  private static Stream<String> keysIn(int shard) {
    return IntStream.range(0, 100)
        .mapToObj(i -> "k" + i)
        .filter(
            key ->
                HashRange.even(3)
                    .get(shard)
                    .contains(PartitionKey.hash(key.getBytes(StandardCharsets.UTF_8))));
  }
}
