package dev.kvorum.kvnode.process;

import static dev.kvorum.kvnode.process.StandbySite.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.meta.CopierCommand;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.meta.standby.StandbyCut;
import dev.kvorum.kvnode.meta.status.NameState;
import dev.kvorum.kvnode.process.StandbySite.Command;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts, backups and changes of the engine in real clusters that have a standby or a copy. */
@Tag("process")
@Tag("slow")
@Timeout(900)
class StandbyUpkeepProcessTest {

  private static final String HISTORY = " --history 1h --history-keeps renewals";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void nodesRestartWithAStandbyAndWithARetiredDefault() throws Exception {
    try (var a = filledSite("a");
        var b = new StandbySite(folder.resolve("b"))) {
      Command copier = b.follow("default" + a.from());
      b.restart();
      b.assertRefuses("default");
      a.restart();
      a.kv(0, "put after-restarts v");
      String rows = a.rows("default");
      b.awaitRound();
      b.kv(0, "standby switch default");
      copier.awaitExit(0);

      a.restart();
      b.restart();
      a.assertRefuses("default");
      assertEquals(rows, b.rows("default"));
      b.kv(0, "put after-the-switch v");
    }
  }

  @Test
  void backupsLeaveOutStandbysAndRetiredKeyspaces() throws Exception {
    try (var a = filledSite("a");
        var b = new StandbySite(folder.resolve("b"))) {
      Command copier = b.follow("default" + a.from());
      String to = "backup create --to " + folder.resolve("nothing");
      assertHas("left out: default (retired)", b.kv(0, to).out());
      b.kv(0, to + " --incremental");
      assertHas("is retired", b.kv(1, to + " --keyspace default").err());
      for (StandbySite site : new StandbySite[] {a, b}) {
        site.kv(0, "keyspaces create other" + HISTORY);
        site.kv(0, "put --keyspace other k v");
      }
      assertEquals("default other", backUp(a, "of-a"));
      assertEquals("other", backUp(b, "of-b"));

      b.kv(0, "standby switch default");
      copier.awaitExit(0);
      assertEquals("other", backUp(a, "of-a"));
      assertEquals("default other", backUp(b, "of-b"));
      b.kv(
          0,
          "backup restore latest --keyspace default --as restored --in " + folder.resolve("of-b"));
      assertEquals(b.rows("default"), b.rows("restored"));
    }
  }

  @Test
  void aStandbyInTheSameClusterChangesTheEngineUnderAClient() throws Exception {
    try (var site = filledSite("a")) {
      Command copier = site.follow("default --engine lmdb");
      Command switching = site.start("standby switch default");
      int adds = 0;
      while (switching.process().isAlive()) {
        assertEquals(++adds + "\n", site.kv(0, "add counter 1 --timeout 60s").out());
      }
      switching.awaitExit(0);
      copier.awaitExit(0);
      assertEquals(++adds + "\n", site.kv(0, "add counter 1").out());
      assertEquals(
          "lmdb", site.cluster.admin(0, "GET", "/admin/keyspaces/default").path("engine").asText());

      copier = site.follow("default --engine rocksdb");
      site.kv(0, "standby switch default");
      copier.awaitExit(0);
      assertEquals(++adds + "\n", site.kv(0, "add counter 1").out());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"rocksdb", "lmdb", "leveldb", "memory"})
  void theDiskOfAStandbyIsSalvagedWhenBothClustersAreLost(String engine) throws Exception {
    try (var a = filledSite("a");
        var b = new StandbySite(folder.resolve("b"))) {
      a.kv(0, "keyspaces set default --ttl 3d");
      Command copier = b.follow("default --engine " + engine + a.from());
      a.kv(0, "put last v");
      String rows = a.rows("default");
      b.awaitRound();

      copier.kill();
      commitWithoutSettling(b, "staged");
      a.kv(0, "put last lost");
      long lostEtag = a.etag("default", "last");
      b.cluster.kill(0);

      Path saved = folder.resolve("saved");
      b.kv(
          0,
          "backup salvage --data %s --scratch %s --to %s"
              .formatted(b.cluster.data(0), folder.resolve("scratch"), saved));
      try (var c = new StandbySite(folder.resolve("c"))) {
        assertHas(
            "default~1", c.kv(1, "backup restore latest --keyspace default --in " + saved).err());
        c.kv(0, "backup restore latest --keyspace default~1 --as default --in " + saved);
        assertEquals("v", c.kv(0, "get staged").out().strip());
        c.kv(0, "delete staged");
        assertEquals(rows, c.rows("default"));
        c.kv(0, "put last new");
        assertTrue(c.etag("default", "last") > lostEtag);
        assertHas("\"ttlMs\":259", c.kv(0, "scan --json --prefix last").out());
      }
    }
  }

  @Test
  void aStandbyIsDeletedOnlyAfterItsNameIsTyped() throws Exception {
    try (var site = filledSite("a")) {
      Command copier = site.follow("default --engine lmdb");
      assertHas("nothing was deleted", site.kv(3, "standby delete 1").err());
      new KvRunner(site.cluster, 0)
          .in("default\n".getBytes(StandardCharsets.UTF_8))
          .run(0, "standby", "delete", "1");
      assertHas("standby 1 was deleted", copier.awaitExit(8));
    }
  }

  @Test
  void aKilledCopyLeavesNothingBehind() throws Exception {
    try (var a = filledSite("a");
        var b = new StandbySite(folder.resolve("b"))) {
      a.kv(0, "bench fill --keys 5000 --value 8192");
      Command copy = b.start("keyspaces copy default --as copy" + a.from());
      ProcessCluster.await("the copy has begun", () -> hasCopy(b));
      copy.kill();
      assertEquals(503, b.send("GET", "/kv/copy/bench-0000000001").status());

      ProcessCluster.await("the unfinished copy is deleted", () -> !hasCopy(b));
      assertFalse(b.kv(0, "shards list").out().contains("copy"));
      // The source refuses a second cut while it keeps the first.
      b.kv(0, "keyspaces copy default --as copy" + a.from());
      assertHas(
          "bench-0000004999", b.kv(0, "scan --keyspace copy --prefix bench-0000004999").out());
    }
  }

  /** Plays a copier that dies right after meta has committed its round with one new key. */
  private static void commitWithoutSettling(StandbySite site, String key) throws Exception {
    String names = "/admin/copier/names/default";
    byte[] state = site.cluster.admin(0, "GET", names).toString().getBytes(StandardCharsets.UTF_8);
    Standby standby = MetaJson.decode(state, NameState.class).keyspace(1).orElseThrow().standby();
    StandbyCut last = standby.committed();
    long round = standby.round() + 1;
    var row =
        new BackupRow(key.getBytes(StandardCharsets.UTF_8), new byte[] {'v'}, 1, StoredValue.NEVER);
    var cut =
        new StandbyCut(
            round,
            last.atMillis(),
            last.earliestMillis(),
            last.latestMillis(),
            last.shards(),
            last.settings());
    post(
        site,
        names,
        MetaJson.encode(new CopierCommand.OpenRound(1, round - 1, 1, last.latestMillis())));
    post(site, "/admin/copier/standbys/1/settle?round=" + round, new byte[0]);
    post(site, "/admin/copier/standbys/1/rows?round=" + round, RowPage.encodeRows(List.of(row)));
    post(site, names, MetaJson.encode(new CopierCommand.CommitRound(1, cut, 1, 0)));
  }

  private static void post(StandbySite site, String path, byte[] body) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + site.cluster.adminPort(0) + path))
            .POST(HttpRequest.BodyPublishers.ofByteArray(body));
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var answer = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
      assertTrue(answer.statusCode() < 300, answer::body);
    }
  }

  private static boolean hasCopy(StandbySite site) {
    return site.cluster.admin(0, "GET", "/admin/keyspaces").findValuesAsText("name").stream()
        .anyMatch(name -> name.startsWith("copy"));
  }

  /** Returns the names of the keyspaces in the backup. */
  private String backUp(StandbySite site, String name) {
    var backup = site.json("backup create --json --to " + folder.resolve(name));
    var names = new ArrayList<String>();
    backup.required("keyspaces").forEach(each -> names.add(each.asText()));
    return String.join(" ", names);
  }

  private StandbySite filledSite(String name) throws Exception {
    var site = new StandbySite(folder.resolve(name));
    try {
      site.kv(0, "keyspaces set default" + HISTORY);
      site.kv(0, "bench fill --keys 500");
      return site;
    } catch (RuntimeException | AssertionError e) {
      site.close();
      throw e;
    }
  }
}
