package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.cli.Typed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** {@code kv backup restore --all} into a new cluster of real nodes. */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class RestoreProcessTest {

  private static final List<String> KEYSPACES = List.of("carts", "default", "orders", "tags");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private ProcessCluster cluster;
  private String backup;
  private final Map<String, String> saved = new TreeMap<>();

  @Test
  void aNewClusterIsFilledOnceAndDataIsReplacedOnlyByItsIds() throws Exception {
    backUpAnotherCluster();
    try (var _ = start("new", 3)) {
      kv("keyspaces create carts --mode leaderless --shards 1 --engine lmdb");
      kv("keyspaces create orders --shards 2 --history 1h");
      kv("shards set 3");
      kv("shards set 1");

      aKeyThatWasDeletedStopsTheRestoreOfAllKeyspaces();
      aDamagedFileOfTheLastKeyspaceChangesNone();
      aKilledRunIsTakenOver();
      aCompletedRestoreBringsNoDroppedKeyspaceBack();
      dataIsReplacedOnlyByTheRightIds();

      kv("put new v");
      restore(0, "--all --replace");
      assertEquals(saved, contents());
      kv("keyspaces set orders --replicas 3");
      backup = kv("backup create --to " + folder.resolve("backups")).split(" ", -1)[1];
    }
    aClusterOfOneNodeGivesAllKeyspacesOneReplica();
  }

  private void aClusterOfOneNodeGivesAllKeyspacesOneReplica() throws IOException {
    try (var _ = start("drill", 1)) {
      assertTrue(restore(3, "--all --replicas 3").err().contains("need as many nodes"));

      var drill = restore(0, "--all --record drill --json");
      assertTrue(drill.err().contains("the replication factor of orders will be 1"), drill.err());
      assertTrue(drill.out().contains("\"fewerReplicas\":[\"orders\"]"), drill.out());
      assertEquals(saved, contents());

      restore(0, "--keyspace orders --replace");
      assertEquals(saved, contents());
    }
  }

  private void backUpAnotherCluster() throws IOException {
    try (var _ = start("old", 1)) {
      kv("keyspaces create carts --mode leaderless --shards 2");
      kv("keyspaces create tags --mode leaderless --shards 2");
      kv("keyspaces create orders");
      for (String keyspace : KEYSPACES) {
        for (int i = 0; i < 5; i++) {
          kv("put --keyspace %s key%d of-%s".formatted(keyspace, i, keyspace));
        }
        new KvRunner(cluster, 0)
            .in(new byte[1 << 20])
            .run(0, "put", "--keyspace", keyspace, "large", "-");
      }
      saved.putAll(contents());
      backup = kv("backup create --to " + folder.resolve("backups")).split(" ", -1)[1];
    }
  }

  private void aKeyThatWasDeletedStopsTheRestoreOfAllKeyspaces() {
    kv("keyspaces create tags --mode leaderless --shards 1");
    for (String keyspace : List.of("orders", "tags")) {
      kv("put --keyspace " + keyspace + " gone v");
      kv("delete --keyspace " + keyspace + " gone");
    }
    kv("keyspaces set orders --shards 1");
    ProcessCluster.await(
        "the reports of the writes", () -> isRefused("orders") && isRefused("tags"));
    Map<String, String> before = ids();

    String err = restore(8, "--all --record drill").err();

    assertTrue(
        err.contains("orders exists already with id 2, and was written; the keyspace tags"), err);
    assertFalse(err.contains("keyspace default exists"), err);
    assertEquals(before, ids());
    assertEquals("failed", record("drill").path("phase").asText());
    kv("keyspaces drop orders --keep 0h --yes");
    kv("keyspaces drop tags --keep 0h --yes");
  }

  private boolean isRefused(String keyspace) {
    String plan =
        "{'keyspaces':[{'name':'%s','conditions':{},'atMillis':0,'highestVersion':0,'settings':{'mode':'%s'}}]}"
            .formatted(keyspace, keyspace.equals("tags") ? "leaderless" : "raft");
    return RawHttp.once(
                cluster.adminPort(0), "POST", "/admin/restores/check", plan.replace('\'', '"'))
            .status()
        == 412;
  }

  private void aDamagedFileOfTheLastKeyspaceChangesNone() throws IOException {
    Path part;
    try (Stream<Path> files = Files.walk(folder.resolve("backups"))) {
      part = files.filter(file -> file.getParent().endsWith("tags")).findFirst().orElseThrow();
    }
    byte[] whole = Files.readAllBytes(part);
    Files.write(part, new byte[whole.length]);
    Map<String, String> before = ids();

    assertTrue(restore(3, "--all --record drill").err().contains("is damaged"));

    assertEquals(before, ids());
    Files.write(part, whole);
  }

  /** The requests are those of a run that is killed before it sends a row. */
  private void aKilledRunIsTakenOver() {
    String run = "'run':{'name':'drill','backup':'%s','id':'killed'}".formatted(backup);
    post("/start", "{" + run + ",'atMillis':1,'keyspaces':[{'name':'orders','rows':6}]}");
    post(
        "",
        "{'name':'orders','conditions':{"
            + run
            + "},'atMillis':1,'highestVersion':1,'settings':{}}");
    assertEquals("loading", record("drill").at("/keyspaces/0/phase").asText());

    String err = restore(0, "--all --record drill").err();

    assertTrue(err.contains("keyspace 4 of 4: tags, 6 rows"), err);
    assertEquals(saved, contents());
    assertEquals("completed", record("drill").path("phase").asText());
    JsonNode carts = cluster.admin(0, "GET", "/admin/keyspaces/carts");
    assertEquals("lmdb 3", carts.path("engine").asText() + " " + carts.path("replicationFactor"));
    kv("put --keyspace carts key0 newer");
    assertEquals("newer", kv("get --keyspace carts key0").strip());
  }

  private void aCompletedRestoreBringsNoDroppedKeyspaceBack() {
    kv("keyspaces drop orders --keep 0h --yes");

    assertTrue(restore(0, "--all --record drill").out().contains("nothing was changed"));

    assertFalse(ids().containsKey("orders"));
  }

  private void dataIsReplacedOnlyByTheRightIds() {
    String id = cluster.admin(0, "GET", "/admin/cluster").path("clusterId").asText();
    String old = ids().get("carts");
    String options = "--keyspace carts --record again --cluster %s --replace-keyspace carts=%s";

    restore(8, options.formatted(new UUID(1, 2), old));
    restore(8, options.formatted(id, "999"));
    assertEquals("newer", kv("get --keyspace carts key0").strip());

    restore(0, options.formatted(id, old));
    String err = restore(8, "--all --record again").err();
    assertTrue(err.contains("was completed without keyspace default, orders, tags"), err);
    assertEquals(saved.get("carts"), kv("export --keyspace carts"));
    kv("keyspaces undrop " + old + " --replace");
    assertEquals("newer", kv("get --keyspace carts key0").strip());
  }

  private ProcessCluster start(String name, int nodes) throws IOException {
    cluster = ProcessCluster.ready(folder.resolve(name), nodes);
    return cluster;
  }

  /** With ETags. */
  private Map<String, String> contents() {
    return KEYSPACES.stream()
        .collect(Collectors.toMap(name -> name, name -> kv("export --keyspace " + name)));
  }

  /** Of all keyspaces but dropped ones. */
  private Map<String, String> ids() {
    return cluster
        .admin(0, "GET", "/admin/keyspaces")
        .path("keyspaces")
        .valueStream()
        .filter(each -> !each.path("phase").asText().equals("dropped"))
        .collect(
            Collectors.toMap(each -> each.path("name").asText(), each -> each.path("id").asText()));
  }

  private JsonNode record(String name) {
    return cluster
        .admin(0, "GET", "/admin/restores")
        .path("restores")
        .valueStream()
        .filter(each -> each.path("name").asText().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private JsonNode post(String path, String body) {
    return cluster.admin(0, "POST", "/admin/restores" + path, body.replace('\'', '"'));
  }

  private Typed restore(int exitCode, String options) {
    return run(
        exitCode,
        "backup restore %s --in %s %s".formatted(backup, folder.resolve("backups"), options));
  }

  private String kv(String words) {
    return run(0, words).out();
  }

  private Typed run(int exitCode, String words) {
    return new KvRunner(cluster, 0).run(exitCode, words.split(" "));
  }
}
