package dev.kvorum.kvnode.process;

import static dev.kvorum.kvnode.process.StandbySite.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.FreePorts;
import dev.kvorum.kvnode.powerloss.Preload;
import dev.kvorum.kvnode.process.StandbySite.Command;
import dev.kvorum.kvnode.tls.KeyFiles;
import dev.kvorum.kvnode.tls.TestCa;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Which sources a copier accepts, and what it says about the others. */
@Tag("process")
@Tag("slow")
@Timeout(900)
class StandbyLinkProcessTest {

  private static final String HISTORY =
      "keyspaces set default --history 1h --history-keeps renewals";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void bothClustersMayHaveTheirOwnCaAndUsers() throws Exception {
    try (var a = closedSite("a");
        var b = closedSite("b")) {
      a.kv(0, HISTORY);
      a.kv(0, "users add reader --level view");
      Path weakToken =
          Files.writeString(folder.resolve("weak"), a.kv(0, "tokens create reader").out());
      a.kv(0, "put k v");
      String rows = a.rows("default");
      String follow = "standby follow default" + a.from();

      b.environment.put("KVORUM_SOURCE_CA", b.environment.get("KVORUM_CA"));
      assertChangesNothing(b, follow, 3, "the source: ", "KVORUM_SOURCE_CA");
      b.environment.put("KVORUM_SOURCE_CA", a.environment.get("KVORUM_CA"));
      assertChangesNothing(b, follow, 3, "the source: ", "KVORUM_SOURCE_TOKEN");
      b.environment.put("KVORUM_SOURCE_TOKEN_FILE", b.environment.get("KVORUM_TOKEN_FILE"));
      assertChangesNothing(b, follow, 3, "the source: ", "KVORUM_SOURCE_TOKEN");
      b.environment.put("KVORUM_SOURCE_TOKEN_FILE", weakToken.toString());
      assertChangesNothing(b, follow, 3, "the source: ", "reader");
      b.environment.put("KVORUM_SOURCE_TOKEN_FILE", a.environment.get("KVORUM_TOKEN_FILE"));

      b.kv(0, "keyspaces copy default --as copy" + a.from());
      assertEquals(rows, b.rows("copy"));
      Command copier = b.follow("default" + a.from());
      b.kv(0, "standby switch default");
      String token = Files.readString(Path.of(a.environment.get("KVORUM_TOKEN_FILE"))).strip();
      assertFalse(copier.awaitExit(0).contains(token));
      assertEquals(rows, b.rows("default"));
    }
  }

  @Test
  void anUnfitSourceIsRefusedBeforeAnythingIsChanged() throws Exception {
    try (var a = new StandbySite(folder.resolve("a"));
        var b = new StandbySite(folder.resolve("b"))) {
      String follow = "standby follow default" + a.from();
      assertChangesNothing(b, follow, 3, "no history", "--history-keeps renewals");
      a.kv(0, "keyspaces set default --history 1h");
      assertChangesNothing(b, follow, 3, "no history with renewals");
      a.kv(0, HISTORY);

      a.kv(0, "keyspaces create carts --mode leaderless");
      assertChangesNothing(b, "standby follow carts --as default" + a.from(), 8, "leaderless");
      assertChangesNothing(b, "standby follow crats" + a.from(), 3, "no keyspace crats");
      String clientPort = "standby follow default --from " + a.environment.get("KVORUM_ENDPOINTS");
      assertChangesNothing(b, clientPort, 3, "the source: ", "admin port");
      assertChangesNothing(b, follow + " --replicas 3", 3, "nodes");

      b.kv(0, "put k v");
      assertChangesNothing(b, follow, 8, "was written", "--replace-keyspace");
      a.cluster.kill(0);
      assertChangesNothing(b, follow, 3, "the source: ", "--from says");
    }
  }

  @Test
  void datesThatDifferAreRefusedBeforeAnythingIsChanged() throws Exception {
    String library = Preload.library("date").toString();
    SickCluster.writeShift(folder.resolve("date"), Duration.ofMinutes(5));
    try (var a = new StandbySite(folder.resolve("a"), words -> atShiftedDate(words, library));
        var b = new StandbySite(folder.resolve("b"))) {
      a.kv(0, HISTORY);
      assertChangesNothing(b, "standby follow default" + a.from(), 3, "date");
      assertChangesNothing(b, "keyspaces copy default" + a.from(), 3, "date");
    }
  }

  @Test
  @EnabledIfSystemProperty(
      named = "process.released",
      matches = ".+",
      disabledReason = "-Dprocess.released names no bin/kv of the last release")
  void aClusterOfTheLastReleaseIsCopiedButNotFollowed() throws Exception {
    try (var a = new StandbySite(folder.resolve("a"), ReleasedNode.LAST::command);
        var b = new StandbySite(folder.resolve("b"))) {
      a.kv(0, HISTORY);
      a.kv(0, "bench fill --keys 500");
      a.kv(0, "put lease v --ttl 2d");
      assertChangesNothing(b, "standby follow default" + a.from(), 3, "the source: ", "0.8.0");
      b.kv(0, "keyspaces copy default" + a.from());
      assertEquals(a.rows("default"), b.rows("default"));
    }
  }

  private static void assertChangesNothing(
      StandbySite target, String command, int exitCode, String... words) {
    List<String> before = keyspaces(target);
    String said = target.kv(exitCode, command).err();
    Stream.of(words).forEach(each -> assertHas(each, said));
    assertEquals(before, keyspaces(target));
  }

  /** Their ids and phases. */
  private static List<String> keyspaces(StandbySite site) {
    var found = new ArrayList<String>();
    for (JsonNode each : site.json("keyspaces list --json")) {
      found.add(each.required("id") + " " + each.required("phase") + " " + each.path("readOnly"));
    }
    assertFalse(found.isEmpty());
    return found;
  }

  private ProcessBuilder atShiftedDate(List<String> words, String library) {
    ProcessBuilder builder = PackagedNode.command(words);
    builder.environment().put("LD_PRELOAD", library);
    builder.environment().put("DATE_SHIFT_FILE", folder.resolve("date").toString());
    return builder;
  }

  /** A cluster with a CA of its own that enforces access. Its commands get the token of a user. */
  private StandbySite closedSite(String name) throws Exception {
    var ca = new TestCa(name);
    KeyFiles files = ca.write(folder.resolve(name + "-tls"), ca.issue());
    int port = FreePorts.first(2);
    var flags = new ArrayList<String>();
    var site =
        new StandbySite(
            folder.resolve(name),
            words -> PackagedNode.command(Stream.concat(words.stream(), flags.stream()).toList()));
    try {
      flags.addAll(
          List.of(
              "--access=enforced",
              "--tls-nodes=required",
              "--tls-cert=" + files.certificate(),
              "--tls-key=" + files.key(),
              "--tls-ca=" + files.ca(),
              "--tls-name=" + TestCa.NAME,
              "--client-tls-port=" + port,
              "--admin-tls-port=" + (port + 1)));
      site.restart();
      site.environment.put("KVORUM_ENDPOINTS", "https://127.0.0.1:" + port);
      site.environment.put("KVORUM_ADMIN", "https://127.0.0.1:" + (port + 1));
      site.environment.put("KVORUM_CA", files.ca().toString());
      TlsProcessTest.succeeded(
          TlsProcessTest.administrator(
              files, port + 1, "users add copier --level all --grant *::read,write"));
      String token =
          TlsProcessTest.succeeded(
              TlsProcessTest.administrator(files, port + 1, "tokens create copier"));
      site.environment.put(
          "KVORUM_TOKEN_FILE",
          Files.writeString(folder.resolve(name + "-token"), token).toString());
      return site;
    } catch (Exception | AssertionError e) {
      site.close();
      throw e;
    }
  }
}
