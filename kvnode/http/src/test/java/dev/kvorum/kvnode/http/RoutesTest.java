package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.shard.route.NodeControl.Phase;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoutesTest {
  @AutoClose private static final TestServers SERVERS = new TestServers();
  private static final String ROWS =
      """
      {"cluster":"demo","node":"7","mode":"raft","defaultTtlMs":60000}
      {"shard":1,"hashFrom":0,"hashTo":2147483648,"leader":"17446744073709551615","term":5}
      {"shard":2,"hashFrom":2147483648,"hashTo":4294967296}
      """;

  @Test
  void theyNameTheNodeAndTheLeadersThatItKnows() throws IOException {
    assertEquals(ROWS, SERVERS.client("GET /kv/default?routes=true&timeout=1s").text());
    assertEquals(
        "{\"rows\":[" + ROWS.strip().replace('\n', ',') + "]}",
        SERVERS.client("GET /kv/default?routes=true&format=json").text().strip());
  }

  @ParameterizedTest
  @CsvSource({
    "GET /kv/orders?routes=true, 404, keyspace-not-found",
    "GET /kv/default?routes, 400, true or false",
    "GET /kv/default?routes=true&prefix=a, 400, 'Known ones: format, routes, timeout.'",
    "GET /kv/default?routes=true&timeout=never, 400, timeout takes",
    "GET /kv/default/a?routes=true, 400, bad-parameter",
    "DELETE /kv/default?routes=true&all=true, 400, bad-parameter"
  })
  void aWrongQuestionIsRefused(String request, int status, String text) throws IOException {
    SERVERS.client(request).assertSays(status, text);
  }

  @Test
  void aNodeThatIsNotReadyTellsNone() throws IOException {
    try (var starting = new TestServers()) {
      starting.node.phase = Phase.STARTING;
      assertEquals(503, starting.client("GET /kv/default?routes=true").status());
      assertEquals(200, starting.client("GET /kv/default?routes=false").status());
    }
  }
}
