package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.kvnode.CapturedLog;
import dev.kvorum.kvnode.access.AccessState;
import dev.kvorum.kvnode.access.StoredToken;
import dev.kvorum.kvnode.access.Token;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.meta.UserCommand;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(600)
class UsersOverHttpTest {

  private static final String RIGHTS =
      "{\"grants\":[{\"keyspace\":\"default\",\"prefix\":\"orders/\",\"may\":[\"read\",\"write\"]}],\"admin\":\"view\"}";

  @AutoClose private final TestServers servers = new TestServers();
  private final FakeCluster cluster = servers.cluster;

  @Test
  void amongConflictingDatesOnlyATokenWithoutALifetimeIsCreated() throws IOException {
    servers.admin("PUT /admin/users/orders", "{}");
    servers.cluster.conflictingDates = List.of(1_000L, FakeCluster.NOW_MILLIS);
    String create = "POST /admin/users/orders/tokens";
    assertEquals(409, servers.admin(create, "{\"expiresInSeconds\":60}").status());
    assertEquals(201, servers.admin(create, "{}").status());
  }

  @Test
  void aUserIsMadeGetsATokenAndIsRemovedWithALineForEachChange() throws IOException {
    try (var audit = new CapturedLog("audit")) {
      Response made = servers.admin("PUT /admin/users/orders", RIGHTS);
      assertEquals(201, made.status());
      assertEquals(
          "{\"name\":\"orders\","
              + RIGHTS.substring(1, RIGHTS.length() - 1)
              + ",\"tokens\":[],\"silentNodes\":[]}\n",
          made.text());
      assertEquals(200, servers.admin("PUT /admin/users/orders", RIGHTS).status());
      Response issued =
          servers.admin("POST /admin/users/orders/tokens", "{\"expiresInSeconds\":60}");
      assertEquals("no-store", issued.header("cache-control"));
      JsonNode json = Json.parse(issued.body());
      Token token = Token.parse(json.path("token").asText()).orElseThrow();
      assertEquals(
          Instant.parse(json.path("createdAt").asText()).plusSeconds(60),
          Instant.parse(json.path("expiresAt").asText()));
      String shown =
          servers.admin("GET /admin/users").text()
              + servers.admin("GET /admin/cluster").text()
              + audit.lines();
      assertTrue(
          shown.contains(token.id())
              && !shown.contains(token.sha256())
              && !shown.contains(token.text()));
      assertEquals(200, servers.admin("DELETE /admin/tokens/" + token.id()).status());
      assertEquals(404, servers.admin("DELETE /admin/tokens/" + token.id()).status());
      assertEquals(200, servers.admin("DELETE /admin/users/orders").status());
      assertEquals(404, servers.admin("GET /admin/users/orders").status());
      assertEquals(
          4,
          audit.with("change user=(anonymous) address=127.0.0.1").size(),
          audit.lines()::toString);
      assertTrue(audit.lines().getFirst().endsWith("\"PUT /admin/users/orders " + RIGHTS + "\""));
    }
  }

  @Test
  void aTokenOfAnotherClusterIsTakenOnceAndLeavesNoTrace() throws IOException {
    Token token = Token.generate(new Random(1));
    String add = "POST /admin/users/orders/tokens";
    String body = "{\"token\":\"" + token.text() + "\"}";
    servers.admin("PUT /admin/users/orders", RIGHTS);
    try (var audit = new CapturedLog("audit")) {
      assertEquals(201, servers.admin(add, body).status());
      servers.cluster.date = () -> FakeCluster.NOW_MILLIS + 1;
      assertEquals(409, servers.admin(add, body).status());
      String shown = audit.lines().toString();
      for (String bad : List.of(body.replace("\"}", "0\"}"), body.replace("\"kvt", "kvt"))) {
        Response refused = servers.admin(add, bad);
        assertEquals(400, refused.status());
        shown += refused.text();
      }
      assertFalse(shown.contains(token.text().substring(20, 40)), shown);
    }
    assertEquals(
        List.of(token.sha256()),
        cluster.state().access().user("orders").orElseThrow().tokens().stream()
            .map(StoredToken::sha256)
            .toList());
  }

  @Test
  void aNodeThatLagsRevokesATokenThatItHasNotHeardOf() throws IOException {
    servers.admin("PUT /admin/users/orders", RIGHTS);
    var token = new StoredToken("0123456789ab", "", "", 0, StoredToken.NEVER);
    cluster.learnDelay = Duration.ofMillis(500);
    cluster.change(new UserCommand.AddToken(1, "orders", token));
    assertEquals(200, servers.admin("DELETE /admin/tokens/0123456789ab").status());
    assertEquals(3, cluster.state().access().revision());
  }

  @Test
  void aChangeThatAnotherHasUndoneMeanwhileIsNotRepeated() throws IOException {
    servers.admin("PUT /admin/users/orders", "{}");
    cluster.afterCommit =
        state ->
            state.access().revision() == 2
                ? new UserCommand.PutUser(2, "orders", List.of(), AdminLevel.NONE).next(state)
                : state;
    assertEquals(504, servers.admin("PUT /admin/users/orders", RIGHTS).status());
    assertEquals(List.of(), cluster.state().access().user("orders").orElseThrow().grants());
  }

  @Test
  void changesAtTheSameTimeAllSucceed() throws Exception {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Response>> all =
          IntStream.range(0, 20)
              .mapToObj(
                  user -> threads.submit(() -> servers.admin("PUT /admin/users/u" + user, RIGHTS)))
              .toList();
      for (Future<Response> each : all) {
        assertEquals(201, each.get().status());
      }
    }
    assertEquals(20, cluster.state().access().users().size());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[]",
        "{'grant':[]}",
        "{'grants':{}}",
        "{'grants':['default::read']}",
        "{'grants':[{'may':['read']}]}",
        "{'grants':[{'keyspace':'default'}]}",
        "{'grants':[{'keyspace':'default','may':'read'}]}",
        "{'grants':[{'keyspace':'default','may':['all']}]}",
        "{'grants':[{'keyspace':'default','may':['read'],'prefx':'a'}]}",
        "{'grants':[{'keyspace':'default','may':['read'],'prefix':null}]}",
        "{'grants':[{'keyspace':'default','may':['read'],'prefix':'\\ud800'}]}",
        "{'grants':[{'keyspace':'def*','may':['read']}]}",
        "{'admin':true}",
        "{'admin':'root'}"
      })
  void nothingUnclearBecomesARight(String body) throws IOException {
    assertEquals(400, servers.admin("PUT /admin/users/orders", body.replace('\'', '"')).status());
    assertEquals(AccessState.EMPTY, cluster.state().access());
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "-1", "1.5", "\"90d\"", "null", "99999999999999999999"})
  void aBadLifetimeMakesNoToken(String seconds) throws IOException {
    servers.admin("PUT /admin/users/orders", RIGHTS);
    assertEquals(
        400,
        servers
            .admin("POST /admin/users/orders/tokens", "{\"expiresInSeconds\":" + seconds + "}")
            .status());
  }
}
