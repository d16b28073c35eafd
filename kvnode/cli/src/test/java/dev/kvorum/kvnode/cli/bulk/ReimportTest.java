package dev.kvorum.kvnode.cli.bulk;

import static dev.kvorum.kvnode.cli.bulk.RecordedImport.ofFile;
import static dev.kvorum.kvnode.cli.bulk.RecordedImport.ofStream;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.http.ScriptedServer;
import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.cli.export.ExportTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What {@code kv} prints as data comes back the same through an import, or the import reports why
 * not.
 */
class ReimportTest {

  @TempDir private Path folder;

  private static String printed(String rows, String command) throws IOException {
    try (var server = new ScriptedServer(ExportTest.page(rows))) {
      Typed typed = Typed.with("KVORUM_ENDPOINTS", server.url());
      assertEquals(0, typed.run((command + " --timeout=60s").split(" ", -1)), typed.err());
      return typed.out();
    }
  }

  private String rejectsOf(String text, String... options) throws IOException {
    Path rejects = Files.createTempFile(folder, "rejects", "");
    ofStream(
            text,
            Stream.concat(Stream.of("--rejects=" + rejects), Stream.of(options))
                .toArray(String[]::new))
        .exited(3);
    return Files.readString(rejects);
  }

  @Test
  void scansAndExportsComeBackTheSame() throws IOException {
    String rows =
        """
        {"key":"a\\tb","value":"C:\\\\new\\r\\n\\u00fc\\u0000"}
        {"key":"b","value":"\\"quoted\\""}
        {"key":"c","value":""}
        {"key":"key","value":"value"}
        {"key64":"_w","value64":"_1wA"}
        """;
    var keys =
        Map.of(
            "a\tb",
            "C:\\new\r\nü\0",
            "b",
            "\"quoted\"",
            "c",
            "",
            "key",
            "value",
            "0xff",
            "0xff5c00");
    for (String command :
        List.of("scan --json", "export", "export --format=csv", "export --format=tsv")) {
      ofStream(printed(rows, command)).wrote(keys);
    }
    ofStream(printed(rows, "scan"), "--format=scan").wrote(keys);
  }

  @Test
  void aTableThatMayBeAScanWithAnotherMeaningIsRefused() throws IOException {
    for (String value : List.of("x\\ny", "\"x\"", "\\xff")) {
      String text = "a/1\t1\na/2\t" + value + "\n";
      ofStream(text).refused("--format scan").saidOnce("line 2: ");
      ofStream(text, "--quoting").refused("line 2: a table and the text of kv scan");
      ofStream(text, "--format=tsv", "--quoting")
          .wrote(Map.of("a/1", "1", "a/2", value.replace("\"", "")));
    }
  }

  @Test
  @Tag("slow")
  void aScanIsAlsoNoticedAfterMegabytesOfATable() throws IOException {
    String large =
        IntStream.range(0, 5)
            .mapToObj(i -> "a/" + i + "\t" + "x".repeat(900_000) + "\n")
            .collect(Collectors.joining());
    ofStream(large + "b\tx\\ny\n").refused("line 6").saidOnce("--format scan");
  }

  @Test
  void aScanThatWouldBeSplitAtCommasIsRefused() throws IOException {
    ofStream("a/1\t\"x\"\",y\n").refused("its tabs may be data").saidOnce("--format scan");
  }

  @Test
  void anExportThatIsCutOffAtAnyLineIsRefused() throws IOException {
    String rows =
        "{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"b\",\"value\":\"2\"}\n{\"key\":\"c\",\"value\":\"3\"}\n";
    for (String format : List.of("ndjson", "csv", "tsv")) {
      String whole = printed(rows, "export --format=" + format);
      List<String> lines = whole.lines().toList();
      for (int lost = 1; lost <= 2; lost++) {
        String part = String.join("\n", lines.subList(0, lines.size() - lost)) + "\n";
        ofStream(part).refused("the input is incomplete");
        ofStream(whole + part).refused("the input is incomplete");
        ofStream(part, "--stream").exited(3).saidOnce("the input is incomplete");
        assertEquals(3 - lost, ofStream(part, "--incomplete").exited(0).lines().size());
      }
      ofStream(whole + whole).wrote(Map.of("a", "1", "b", "2", "c", "3"));
      ofStream(printed("", "export --format=" + format)).wrote(Map.of());
    }
  }

  @Test
  void anExportWithoutItsBeginningIsRefused() throws IOException {
    String rows = "{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"refused\",\"value\":\"2\"}\n";
    for (String format : List.of("ndjson", "csv", "tsv")) {
      String whole = printed(rows, "export --format=" + format);
      String tail = whole.replaceFirst(".*begin.*\n", "").replace("refused", "b");
      ofStream(tail).refused("the last row of an export, but not the first one");
      ofStream(tail, "--incomplete").wrote(Map.of("b", "2"));
      String rejects = rejectsOf(whole.replace("refused", ""));
      assertFalse(rejects.contains("\"export\""), rejects);
    }
  }

  @Test
  void anExportThatALimitHasEndedIsAPart() throws IOException {
    String first = "{\"key\":\"a\",\"value\":\"1\"}\n";
    String second = "{\"key\":\"b\",\"value\":\"2\"}\n";
    String cursor = "{\"cursor\":\"AQ\"}\n";
    for (String format : List.of("ndjson", "csv", "tsv")) {
      String export = "export --format=" + format;
      ofStream(printed(first + cursor, export + " --limit=1")).refused("--limit");
      String part = printed(first + second + cursor, export + " --limit=2");
      ofStream(part).refused("--limit");
      ofStream(part, "--incomplete").wrote(Map.of("a", "1", "b", "2"));
      ofStream(printed(first, export + " --limit=1")).wrote(Map.of("a", "1"));
    }
  }

  @Test
  void anEmptyInputIsRefused() throws IOException {
    for (String text : List.of("", "\n", "\ufeff \r\n")) {
      ofFile(folder, text).refused("input is empty");
      ofStream(text, "--format=csv").refused("standard input is empty");
      ofStream(text, "--stream").refused("standard input is empty");
      ofStream(text, "--incomplete").wrote(Map.of());
    }
    ofStream(",,\n", "--separator=,").refused("only empty cells");
    ofStream("[]").wrote(Map.of());
  }

  @Test
  void aRangeIsIncompleteIfItsLastPageHasACursor() throws IOException {
    String page = "{\"key\":\"a\",\"value\":\"1\"}\n{\"cursor\":\"AQ\"}\n";
    ofStream(page).refused("it ends with a cursor");
    ofStream(page + "{\"key\":\"b\",\"value\":\"2\"}\n").wrote(Map.of("a", "1", "b", "2"));
  }

  @Test
  void aScanThatIsNoTableIsRefusedWithItsFormat() throws IOException {
    ofStream("a/1\tx,y\n").refused("--format scan").saidOnce("--separator tab.");
    String rows =
        IntStream.range(100, 300).mapToObj(i -> i + "\t1\n").collect(Collectors.joining());
    ofFile(folder, rows + "b\t\"5\"\" open\n").refused("--format scan");
  }

  @Test
  void tablesThatNoScanPrintsStayTables() throws IOException {
    for (RecordedImport run :
        List.of(
            ofStream("a/2\tC:\\new\na/1\t1\na/3\t3\n")
                .wrote(Map.of("a/2", "C:\\new", "a/1", "1", "a/3", "3")),
            ofStream("a/1\tC:\\dir\n").wrote(Map.of("a/1", "C:\\dir")),
            ofStream("key\tvalue\nz\t\"x\"\n", "--quoting").wrote(Map.of("z", "x")),
            ofStream("a/1\t\"x\"\r\n", "--quoting").wrote(Map.of("a/1", "x")),
            ofStream("a/1\t\"x\"\n", "--format=tsv", "--quoting").wrote(Map.of("a/1", "x")))) {
      assertFalse(run.err().contains("--format"), run.err());
    }
  }

  @Test
  void rowsOfABackupKeepTheEndOfTheirLives() throws IOException {
    long end = System.currentTimeMillis() + 3_600_000;
    String rows =
        """
        {"key":"plain","value":"x"}
        {"key":"cart","value":"open","expiresAtMillis":%d}
        {"key":"pandas","value":"x","ttlMs":3600000.0}
        {"key":"old-float","value":"x","expiresAtMillis":1.7e12}
        {"key":"old-lock","value":"held","expiresAtMillis":1700000000000}
        """
            .formatted(end);
    var run =
        ofFile(folder, rows)
            .wrote(Map.of("plain", "x", "cart", "open", "pandas", "x"))
            .saidOnce("2 keys are left out");
    long ttl = run.lines().get("cart").path("ttlMs").asLong();
    assertTrue(ttl <= 3_600_000 && ttl >= end - System.currentTimeMillis(), "ttlMs " + ttl);
    assertFalse(run.lines().get("plain").has("ttlMs"));
  }

  @Test
  void eventsOfAWatchAreNamed() throws IOException {
    ofStream("delete\tuser/1\nexpire\tuser/2\n").refused("kv watch");
    ofStream("put\tuser/1\tAda\n").refused("kv watch");
    ofFile(folder, "{\"type\":\"start\"}").refused("kv watch");
    ofFile(folder, "{\"type\":\"delete\",\"key\":\"a\"}").refused("kv watch");
    ofStream("{\"type\":\"put\",\"key\":\"a\",\"value\":\"x\",\"etag\":\"7\"}")
        .wrote(Map.of("a", "x"))
        .saidOnce("no TTLs");
  }

  @Test
  void rejectsHaveAllMembersAsTheyWereTyped() throws IOException {
    for (String members :
        List.of(
            "\"value\":5",
            "\"value\":{\"x\":[1.10,null]}",
            "\"valeu\":\"x\"",
            "\"value\":\"x\",\"value\":\"y\"",
            "\"value\":\"\\uD800\"")) {
      String reject = rejectsOf("{\"key\":\"a\"," + members + "}");
      assertTrue(reject.endsWith("\"key\":\"a\"," + members + "}\n"), reject);
      assertEquals(reject, rejectsOf(reject));
    }
  }

  @Test
  void rejectsOfKeysThatLiveForEverCanBeImported() throws IOException {
    String reject = rejectsOf("key,value\nrefused,1\n", "--ttl=none");
    var run = ofStream(reject.replace("refused", "a")).wrote(Map.of("a", "1"));
    assertEquals("none", run.lines().get("a").path("ttl").asText());
  }

  @Test
  void rejectsOfConsulAreDecodedWhenTheyAreImported() throws IOException {
    String reject = rejectsOf("[{\"key\":\"\",\"flags\":0,\"value\":\"NQ==\"}]");
    ofStream(reject.replace("\"\"", "\"a\""), "--leased=permanent").wrote(Map.of("a", "5"));
  }

  @Test
  void rejectsAreNotAddedToTheFileThatIsRead() throws IOException {
    String text = "key,value\nrefused,1\n";
    ofFile(folder, text, "--rejects=" + folder.resolve("input"))
        .exited(3)
        .saidOnce("Name another one");
    assertEquals(text, Files.readString(folder.resolve("input")));
  }
}
