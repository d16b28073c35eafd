package dev.kvorum.kvnode.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class StatusTest {

  private static String document() throws IOException {
    return new String(
        StatusTest.class.getResourceAsStream("/cli/status/node1.json").readAllBytes(), UTF_8);
  }

  @Test
  void nodeThatIsAwayDoesNotHideTheOthers() throws IOException {
    try (FakeKvServer node = new FakeKvServer()) {
      node.alwaysAnswer(200, document());
      Typed typed = Typed.with("KVORUM_ADMIN", node.url() + "," + VerbsTest.nobody());
      assertEquals(0, typed.run("status"));
      assertTrue(typed.out().contains("1 of 2 nodes answer"), typed.out());
      assertEquals("GET /admin/status", node.requests.getFirst());
    }
  }

  @Test
  void warningsFollowTheTablesAndAStepIsShownOnce() throws IOException {
    String warning =
        "{'name':'Kvorum%s','severity':'warning','text':'%s.','next':'Start it.','command':'kv local start 3'}";
    String warnings =
        (warning + "," + warning).formatted("ShardAtRisk", "No spare", "NodeDown", "Silent");
    try (FakeKvServer node = new FakeKvServer()) {
      node.alwaysAnswer(
          200,
          document()
              .replaceFirst(
                  "\\{",
                  "{\"answeredBy\":\"7\",\"warnings\":[" + warnings.replace('\'', '"') + "],"));
      Typed typed = Typed.with("KVORUM_ADMIN", node.url());
      assertEquals(0, typed.run("status"));
      String end =
          """

          warning: No spare. (KvorumShardAtRisk)
            Start it.
            kv local start 3
          warning: Silent. (KvorumNodeDown)
          """;
      assertTrue(typed.out().endsWith(end), typed.out());
      Typed json = Typed.with("KVORUM_ADMIN", node.url());
      assertEquals(0, json.run("status", "--json"));
      assertEquals(2, new ObjectMapper().readTree(json.out()).path("warnings").size());
    }
  }

  @Test
  void standbysAndReadOnlyKeyspacesAreShownAndACauseStaysText() throws IOException {
    String members =
        """
        {"answeredBy":"7",
         "keyspaces":[{"name":"carts","phase":"active","readOnly":true},{"name":"default","phase":"active"}],
         "standbys":[{"id":"7","name":"orders","phase":"following","source":{},"lagMillis":2100},
                     {"id":"8","name":"users","phase":"stalled","source":{},"lagMillis":90000}],
         "warnings":[{"name":"KvorumStandbyStalled","severity":"warning","text":"Stalled: \\u001b[2J","next":"Look."}],
        """;
    try (FakeKvServer node = new FakeKvServer()) {
      node.alwaysAnswer(200, members + document().strip().substring(1));
      Typed typed = Typed.with("KVORUM_ADMIN", node.url());

      assertEquals(0, typed.run("status"));

      String end =
          """

          Keyspace carts is read-only
          Standby 7 of orders is following, 2 s behind
          warning: Stalled: \\x1b[2J (KvorumStandbyStalled)
            Look.
          """;
      assertTrue(typed.out().endsWith(end), typed.out());
      Typed json = Typed.with("KVORUM_ADMIN", node.url());
      assertEquals(0, json.run("status", "--json"));
      assertEquals(
          90_000, new ObjectMapper().readTree(json.out()).at("/standbys/1/lagMillis").asInt());
    }
  }

  @Test
  void aFailureLeavesTheWarningsUnknown() throws IOException {
    try (FakeKvServer node = new FakeKvServer()) {
      node.alwaysAnswer(200, document());
      node.failures.put("/admin/overview", 500);
      Typed typed = Typed.with("KVORUM_ADMIN", node.url());
      assertEquals(0, typed.run("status"));
      assertTrue(typed.out().contains("warnings are unknown"), typed.out());
    }
  }

  /** Linux lets a connection wait while the backlog of its port is full. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void aNodeWithAFullPortIsNotCalledStopped() throws IOException {
    try (FakeKvServer node = new FakeKvServer();
        var full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var _ = new Socket(full.getInetAddress(), full.getLocalPort());
        var _ = new Socket(full.getInetAddress(), full.getLocalPort())) {
      node.alwaysAnswer(200, document());
      String url = "http://127.0.0.1:" + full.getLocalPort();
      Typed typed = new Typed();
      typed.run("status", "--json", "--admin", node.url() + "," + url);
      JsonNode json = new ObjectMapper().readTree(typed.out());
      assertEquals("no connection in time", json.at("/silent").get(url).asText());
    }
  }

  @Test
  void jsonIsWhatTheNodesSaid() throws IOException {
    try (FakeKvServer node = new FakeKvServer()) {
      node.alwaysAnswer(200, document());
      String away = VerbsTest.nobody();
      Typed typed = new Typed();
      assertEquals(0, typed.run("status", "--json", "--admin", node.url() + "," + away));
      JsonNode json = new ObjectMapper().readTree(typed.out());
      assertEquals(new ObjectMapper().readTree(document()), json.at("/answers").get(node.url()));
      assertEquals("not running", json.at("/silent").get(away).asText());
    }
  }

  @Test
  void watchKeepsRefreshingWhileNodesAreDown() throws IOException {
    try (FakeKvServer node = new FakeKvServer()) {
      node.alwaysAnswer(200, document());
      var shown = new ByteArrayOutputStream();
      var reader =
          new FilterOutputStream(shown) {
            @Override
            public void flush() throws IOException {
              if (shown.toString(UTF_8).contains("1 of 2 nodes answer")) {
                node.alwaysAnswer(500, "");
              }
              if (shown.toString(UTF_8).contains("0 of 2 nodes answer")) {
                throw new IOException("nobody reads any more");
              }
            }
          };
      var out = new PrintStream(reader, false, UTF_8);
      var admin = Map.of("KVORUM_ADMIN", node.url() + "," + VerbsTest.nobody());
      var commandEnvironment =
          new CommandEnvironment(InputStream.nullInputStream(), out, out, admin);
      assertEquals(
          0, Kv.run(new String[] {"status", "--watch"}, commandEnvironment, Typed.NO_PROGRAM));
      assertTrue(shown.toString(UTF_8).indexOf("0 of 2") > shown.toString(UTF_8).indexOf("1 of 2"));
    }
  }

  @Test
  void nobodyAtAllIsAFailure() throws IOException {
    Typed away = Typed.with("KVORUM_ADMIN", VerbsTest.nobody());
    assertEquals(3, away.run("status"));
    assertTrue(away.err().contains("kv local"), away.err());
    try (FakeKvServer client = new FakeKvServer()) {
      Typed wrongPort = Typed.with("KVORUM_ADMIN", client.url());
      assertEquals(3, wrongPort.run("status"));
      assertTrue(wrongPort.err().contains("status 404, 'default' always"), wrongPort.err());
    }
  }
}
