package dev.kvorum.kvnode.cli;

import static dev.kvorum.client.ScriptedNode.answer;
import static dev.kvorum.client.ScriptedNode.lines;
import static dev.kvorum.client.ScriptedNode.problem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.kvorum.client.ScriptedNode;
import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code kv scan} and {@code kv export} with {@code --snapshot}. */
class SnapshotVerbsTest {

  private static final String CUT =
      """
      {"id":"c1","cluster":"x","atMillis":1000,"pauseMicros":1,"leftOut":[],"keyspaceIds":{},"keyspaces":[
        {"name":"default","id":"0","mode":"%s","historyKeeps":"keys","engine":"memory","replicationFactor":1,
         "shardsWanted":2,"defaultTtlMillis":0,"historyMillis":0,"quotaBytes":0,"shards":[%s,%s]}]}
      """;
  private static final String SHARD =
      """
      {"id":"%d","node":"7","from":0,"to":1,"term":1,"index":1,"version":9,"stampMillis":1000,
       "wallAheadMillis":0}
      """;

  @TempDir private Path folder;

  private static ScriptedNode adminPort(String mode) throws IOException {
    return new ScriptedNode(
        request -> {
          if (request.line().equals("POST /admin/cuts")) {
            return answer(201, CUT.formatted(mode, SHARD.formatted(1), SHARD.formatted(2)));
          }
          return switch (request.parameter("shard")) {
            case "1" -> page(row("a", StoredValue.NEVER), row("u/2", 6_000), row("z", 9_000));
            case "2" -> page(row("u/1", StoredValue.NEVER), row("u/3", StoredValue.NEVER));
            default -> answer(204, "");
          };
        });
  }

  private static BackupRow row(String key, long expiresAtMillis) {
    return new BackupRow(
        key.getBytes(StandardCharsets.UTF_8), new byte[] {'v'}, 5, expiresAtMillis);
  }

  private static String page(BackupRow... rows) {
    byte[] page = new RowPage(List.of(rows), RowChecksum.ZERO, false).encode();
    return answer(
        200,
        new String(page, StandardCharsets.ISO_8859_1),
        "Content-Type: application/octet-stream");
  }

  @Test
  void anExportHasTheRangeOfAllShardsInOrderWithTheTtlsOfTheCutsMoment() throws IOException {
    try (var node = adminPort("raft")) {
      var command = new ScriptedCommand(folder);
      assertEquals(
          0,
          command.run("export --snapshot --prefix u/ --end u/3", node.url()),
          command.typed()::err);
      assertEquals(
          """
          {"key":"u/1","value":"v","etag":"\\"5\\"","permanent":true,"export":"begin"}
          {"key":"u/2","value":"v","etag":"\\"5\\"","ttlMs":5000,"expiresAtMillis":6000,"export":"end"}
          """,
          command.typed().out());
      assertEquals("DELETE /admin/cuts/c1", node.requests.getLast().line());
    }
  }

  @Test
  void anExportTakesALimitAndWritesTables() throws IOException {
    try (var node = adminPort("raft")) {
      var command = new ScriptedCommand(folder);
      assertEquals(
          0, command.run("export --snapshot --start b --limit 2 -o DIR/a.csv", node.url()));
      assertEquals(
          List.of(
              "key,value,key64,value64,expiresAt,ttlMs,export",
              "u/1,v,,,never,,begin",
              "u/2,v,,,1970-01-01T00:00:06Z,5000,part"),
          Files.readAllLines(folder.resolve("a.csv")));
    }
  }

  @Test
  void anExportWhoseRangeEndsAtItsLimitIsComplete() throws IOException {
    try (var node = adminPort("raft")) {
      var command = new ScriptedCommand(folder);
      assertEquals(
          0,
          command.run(
              "export --snapshot --prefix u/ --end u/3 --limit 2 -o DIR/a.csv", node.url()));
      assertEquals(
          "u/2,v,,,1970-01-01T00:00:06Z,5000,end",
          Files.readAllLines(folder.resolve("a.csv")).getLast());
    }
  }

  @Test
  void aLeaderlessKeyspaceIsRefusedAndLeavesNoFileAndNoCut() throws IOException {
    try (var node = adminPort("leaderless")) {
      var command = new ScriptedCommand(folder);
      assertEquals(2, command.run("export --snapshot -o DIR/a.csv", node.url()));
      command.assertReports("keyspace default is leaderless");
      assertFalse(Files.exists(folder.resolve("a.csv")));
      assertEquals("DELETE /admin/cuts/c1", node.requests.getLast().line());
    }
  }

  @ParameterizedTest
  @CsvSource({"'', 3, '', doesn't fit one response", "' --limit 1 --keys-only', 0, a, ''"})
  void aScanThatEndsWithACursorFailsUnlessItsLimitIsReached(
      String more, int code, String out, String err) throws IOException {
    String row = "{'key':'a','value':'v','bytes':1,'etag':'\\'1\\''}";
    try (var node = new ScriptedNode(lines(200, row, "{'cursor':'c'}"))) {
      var command = new ScriptedCommand(folder);
      assertEquals(code, command.run("scan --snapshot" + more, node.url()));
      assertEquals(out, command.typed().out().strip());
      command.assertReports(err);
      assertEquals(List.of("true"), node.parameters("snapshot"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "scan --snapshot --cursor c, takes no --cursor",
    "scan --snapshot --count --consistency lease, takes no --consistency",
    "export --snapshot --cursor c, takes no --cursor",
    "export --snapshot --r one, takes no --consistency or --r",
    "export --snapshot --reverse, takes no --reverse",
    "export --snapshot --endpoints URL, Name them with --admin",
    "export --admin URL, goes with --snapshot"
  })
  void optionsThatDoNotFitSendNothing(String words, String why) throws IOException {
    try (var node = new ScriptedNode(problem(403, "forbidden"))) {
      var command = new ScriptedCommand(folder);
      assertEquals(2, command.run(words.replace("URL", node.url()), node.url()));
      command.assertReports(why);
      assertEquals(List.of(), node.requests);
    }
  }
}
