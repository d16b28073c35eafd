package dev.kvorum.kvnode.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.http.ScriptedServer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class WatchTest {
  private static final String STREAM = "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\n";
  private static final String NO_KEYSPACE =
      "HTTP/1.1 404 Not Found\r\n\r\n"
          + ScriptedServer.problemJson("keyspace-not-found", "There is no such keyspace", "");

  private static Typed run(int code, String[] words, String... answers) throws IOException {
    try (var server = new ScriptedServer(answers)) {
      Typed typed = Typed.with("KVORUM_ENDPOINTS", server.url());
      assertEquals(code, typed.run(words), typed::err);
      return typed;
    }
  }

  private static String change(String id, String json) {
    return (id.isEmpty() ? "" : "id: " + id + "\n") + "data: " + json + "\n\n";
  }

  @Test
  void changesAreLinesAndALostConnectionIsNoEnd() throws IOException {
    Typed typed =
        run(
            1,
            new String[] {"watch"},
            STREAM
                + "id: first\n\n"
                + change(
                    "one",
                    "{\"type\":\"put\",\"key\":\"a\\tb\",\"value\":\"1\",\"etag\":\"\\\"7\\\"\"}")
                + "data: {\"type\":\"put\",\"key\":\"cut",
            STREAM + change("two", "{\"type\":\"delete\",\"key64\":\"_w\"}"),
            NO_KEYSPACE);
    assertEquals("put\ta\\tb\t1\ndelete\t\\xff\n", typed.out());
    assertTrue(typed.err().contains("kv watch: keyspace 'default' was dropped\n"), typed::err);
    assertTrue(typed.err().endsWith("go on with --from two\n"), typed::err);
  }

  @Test
  void aMissedChangeIsAnErrorUnlessAllKeysCanFollow() throws IOException {
    String gone = STREAM + "event: gone\nid\ndata: {}\n\n";
    Typed now = run(3, new String[] {"watch"}, gone);
    assertTrue(now.err().contains("changes were missed"), now::err);
    Typed start =
        run(
            1,
            new String[] {"watch", "--from", "start", "--json"},
            gone,
            STREAM
                + change(
                    "", "{\"type\":\"put\",\"key\":\"a\",\"value\":\"1\",\"etag\":\"\\\"7\\\"\"}")
                + "event: listed\nid: x\ndata: {}\n\n",
            NO_KEYSPACE);
    assertEquals(
        "{\"type\":\"start\"}\n".repeat(2)
            + "{\"type\":\"put\",\"key\":\"a\",\"value\":\"1\",\"etag\":\"\\\"7\\\"\"}\n{\"type\":\"listed\"}\n",
        start.out());
    assertTrue(start.err().contains("all keys follow again"), start::err);
  }

  @Test
  void aListGoesOnAfterABreakAndSaysWhenItBeginsAgain() throws IOException {
    String put = "{\"type\":\"put\",\"key\":\"a\",\"value\":\"1\",\"etag\":\"\\\"7\\\"\"}";
    Typed typed =
        run(
            3,
            new String[] {"watch", "--from", "start", "--changes", "all", "--json"},
            STREAM + change("list-cursor-1", put),
            STREAM + change("list-cursor-2", put),
            ScriptedServer.problem(410, "history-gone"),
            STREAM + change("list-cursor-3", put),
            ScriptedServer.problem(403, "forbidden"));
    String start = "{\"type\":\"start\"}";
    assertEquals(List.of(start, put, put, start, put), typed.out().lines().toList());
    assertEquals(
        "kv: the watch in keyspace default lists all keys again",
        typed.err().lines().findFirst().orElseThrow());
    assertFalse(typed.err().contains("list-cursor"), typed::err);
  }

  @Test
  void anUnknownEventOnlyMovesTheCursor() throws IOException {
    Typed typed =
        run(
            1,
            new String[] {"watch", "--json"},
            STREAM.replace("stream", "stream; charset=utf-8")
                + "event: idle\nid: one\ndata: {}\n\nevent: newer\nid: two\ndata: text\n\n",
            NO_KEYSPACE);
    assertEquals("", typed.out());
    assertTrue(typed.err().endsWith("--from two\n"), typed::err);
  }

  @Test
  void aRunningWatchOutlastsABadGatewayAndPrintsItsCursorWhenItFails() throws IOException {
    Typed typed =
        run(
            3,
            new String[] {"watch"},
            STREAM + "id: one\n\n",
            ScriptedServer.response(502, ""),
            STREAM + "id: two\n\n",
            ScriptedServer.response(401, ""));
    assertTrue(typed.err().contains("--from two\n"), typed::err);
  }
}
