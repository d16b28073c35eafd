package dev.kvorum.kvnode.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.http.ScriptedServer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScanTest {

  private static final String HEAD =
      "HTTP/1.1 200 OK\r\nContent-Type: application/x-ndjson\r\nTransfer-Encoding: chunked\r\n\r\n";

  private static final String ETAG = ",\"etag\":\"\\\"7\\\"\"}";
  private static final String ROW = "{\"key\":\"a\",\"value\":\"1\"" + ETAG;

  private static String page(String... lines) {
    StringBuilder text = new StringBuilder(HEAD);
    for (String line : lines) {
      text.append(Integer.toHexString(line.length() + 1))
          .append("\r\n")
          .append(line)
          .append("\n\r\n");
    }
    return text + "0\r\n\r\n";
  }

  private static Typed at(ScriptedServer server) {
    return Typed.with("KVORUM_ENDPOINTS", server.url());
  }

  @Test
  void pagesFollowEachOther() throws IOException {
    try (ScriptedServer server =
        new ScriptedServer(
            page("{\"key\":\"a\",\"value\":\"1\",\"etag\":\"\\\"7\\\"\"}", "{\"cursor\":\"AQ\"}"),
            page("{\"key\":\"b\",\"value\":\"2\",\"etag\":\"\\\"8\\\"\"}"))) {
      Typed typed = at(server);
      assertEquals(0, typed.run("scan"));
      assertEquals("a\t1\nb\t2\n", typed.out());
      assertEquals(2, server.requests.get());
    }
  }

  @Test
  void limitStopsAndSaysHowToGoOn() throws IOException {
    String page = page(ROW, "{\"cursor\":\"AQ\"}");
    try (ScriptedServer server = new ScriptedServer(page)) {
      Typed text = at(server);
      assertEquals(0, text.run("scan", "--limit", "1"));
      assertEquals("There is more: --cursor AQ\n", text.err());
      Typed json = at(server);
      assertEquals(0, json.run("scan", "--limit=1", "--json"));
      assertEquals(
          ROW.replace("}", ",\"permanent\":true}\n") + "{\"cursor\":\"AQ\"}\n", json.out());
    }
  }

  @Test
  void rowIsOneLineWhateverIsInIt() throws IOException {
    String text = "{\"key\":\"a\\tb\\\\\",\"value\":\"x\\ny\\u0000\"" + ETAG;
    try (ScriptedServer server =
        new ScriptedServer(page(text, "{\"key64\":\"_wBhXA\",\"value64\":\"AAE\"" + ETAG))) {
      Typed typed = at(server);
      typed.run("scan");
      assertEquals("a\\tb\\\\\tx\\ny\\x00\n\\xff\\x00a\\\\\t\\x00\\x01\n", typed.out());
    }
  }

  @Test
  void anAnswerThatIsCutOffIsReadAgainAndPrintedOnce() throws IOException {
    String whole = page(ROW, ROW);
    for (int cut : new int[] {1, 5, 6, 12}) {
      try (var server = new ScriptedServer(whole.substring(0, whole.length() - cut), whole)) {
        Typed typed = at(server);
        assertEquals(0, typed.run("scan"), "cut by " + cut);
        assertEquals("a\t1\na\t1\n", typed.out());
        assertEquals(2, server.requests.get());
      }
    }
  }

  @Test
  void aScanThatFailsHalfWayIsIncomplete() throws IOException {
    try (var server =
        new ScriptedServer(
            page(ROW, "{\"cursor\":\"AQ\"}"), ScriptedServer.problem(403, "forbidden"))) {
      Typed typed = at(server);
      assertEquals(3, typed.run("scan"));
      assertTrue(typed.err().contains("incomplete after 1 rows"), typed.err());
    }
  }

  @Test
  void keysAndFoldersHaveNoValues() throws IOException {
    String key = "{\"key\":\"a\",\"bytes\":3" + ETAG;
    String folder = "{\"folder64\":\"_y8\"}";
    assertEquals("a\n", printed(page(key), "scan", "--keys-only"));
    assertEquals("a\n\\xff/\n", printed(page(key, folder), "scan", "--delimiter=/"));
    assertEquals(
        key + "\n" + folder + "\n", printed(page(key, folder), "scan", "--delimiter=/", "--json"));
  }

  @Test
  void aCountByFolderHasKeysBytesAndNames() throws IOException {
    String folder = "{\"folder\":\"a/\",\"count\":7,\"bytes\":900}";
    String answer = page(folder, "{\"count\":7,\"bytes\":900}");
    assertEquals("7\t900\ta/\n", printed(answer, "scan", "--count", "--delimiter=/"));
    assertEquals(folder + "\n", printed(answer, "scan", "--count", "--delimiter=/", "--json"));
  }

  @Test
  void aCountAddsUpItsParts() throws IOException {
    String count = "{\"count\":7,\"bytes\":900}";
    assertEquals(count + "\n", printed(page(count), "scan", "--count", "--json"));
    try (var server = new ScriptedServer(page(count, "{\"cursor\":\"AQ\"}"), page(count))) {
      Typed typed = at(server);
      assertEquals(0, typed.run("scan", "--count"));
      assertEquals("14\n", typed.out());
      for (String other : List.of("--limit=1", "--keys-only")) {
        assertEquals(2, at(server).run("scan", "--count", other));
      }
      assertEquals(2, at(server).run("scan", "--delimiter="));
    }
  }

  private static String printed(String page, String... words) throws IOException {
    try (var server = new ScriptedServer(page)) {
      Typed typed = at(server);
      assertEquals(0, typed.run(words), typed::err);
      return typed.out();
    }
  }

  @Test
  void rangeTravelsInTheQueryAndCursorReplacesIt() throws IOException {
    try (FakeKvServer store = new FakeKvServer()) {
      store.alwaysAnswer(403, "");
      Typed.with("KVORUM_ENDPOINTS", store.url())
          .run(
              "scan",
              "--prefix",
              "a/ü",
              "--start",
              "a",
              "--end=b&c",
              "--reverse",
              "--limit",
              "5",
              "--consistency=lease");
      assertEquals(
          "GET /kv/default?end64=YiZj&prefix64=YS_DvA&reverse=true&start64=YQ&limit=5&consistency=lease",
          store.requests.getLast());
      Typed.with("KVORUM_ENDPOINTS", store.url()).run("scan", "--cursor", "AQ");
      assertEquals("GET /kv/default?cursor=AQ&limit=1000", store.requests.getLast());
      // The node checks that they belong together.
      Typed.with("KVORUM_ENDPOINTS", store.url()).run("scan", "--cursor", "AQ", "--prefix", "a");
      assertEquals("GET /kv/default?prefix64=YQ&cursor=AQ&limit=1000", store.requests.getLast());
    }
  }
}
