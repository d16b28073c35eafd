package dev.kvorum.kvnode.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.client.admin.TopInfo;
import dev.kvorum.client.admin.TopInfo.Counts;
import dev.kvorum.kvnode.CapturedLog;
import dev.kvorum.kvnode.access.AccessMode;
import dev.kvorum.kvnode.access.Grant;
import dev.kvorum.kvnode.access.Right;
import dev.kvorum.kvnode.access.Token;
import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Top, limits and the log of writes, with a clock that stands still. */
@Timeout(600)
class SharingOverHttpTest {
  private static final String BATCH =
      "{\"key\":\"a\",\"value\":\"secret\"}\n{\"op\":\"get\",\"key\":\"b\"}\n{\"op\":\"delete\",\"key\":\"c\"}\n";

  @AutoClose private ClosedServers servers;
  private FakeClock clock;
  private Token shop;
  private Token viewer;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    servers = new ClosedServers(folder, AccessMode.ENFORCED);
    clock = servers.ports.cluster.overview.clock;
    shop = servers.user("shop", AdminLevel.NONE, new Grant("*", "", List.of(Right.values())));
    viewer =
        servers.user("viewer", AdminLevel.VIEW, new Grant("default", "open/", List.of(Right.READ)));
  }

  @Test
  void topAddsUpTheNodesAndNamesOnlyKeysThatTheViewerMayRead() throws IOException {
    send(shop, "PUT /kv/default/open/a", "12345");
    send(shop, "GET /kv/default/open/a", "");
    send(shop, "PUT /kv/default/private", "1");
    send(viewer, "GET /kv/made-up/private", "");
    var overview = servers.ports.cluster.overview;
    overview.nodes.put(FakeCluster.LAST, overview.own);

    TopInfo top = top("");
    assertEquals(
        List.of(
            new TopInfo.Row("shop", new Counts(6, 22, 0), Map.of()),
            new TopInfo.Row("viewer", new Counts(2, 0, 2), Map.of())),
        top.users());
    assertEquals(
        List.of("default", "(unknown)"), top.keyspaces().stream().map(TopInfo.Row::name).toList());
    assertEquals(
        List.of(
            new TopInfo.KeyRow(
                "default", Optional.of("open/a"), Optional.empty(), new Counts(4, 20, 0)),
            new TopInfo.KeyRow("default", Optional.empty(), Optional.empty(), new Counts(2, 2, 0))),
        top.keys());
    assertEquals(List.of("1", "2"), top.missingNodes());
    assertEquals(top.users().subList(1, 2), top("?sort=refusals&limit=1").users());

    clock.passMillis(60_000);
    assertEquals(List.of(), top("").users());
  }

  @Test
  void theResponseTheLineTheLogTheMetricAndTopNameEachLimit() throws IOException {
    Map<String, Long> expected = new TreeMap<>();
    try (var audit = new CapturedLog("audit")) {
      for (Limit limit : Limit.values()) {
        servers.ports.store.writes = Optional.of(() -> new Outcome.Busy(limit));
        String put = "{\"key\":\"a\",\"value\":\"x\"}\n";
        List<String> problems =
            List.of(
                send(shop, "PUT /kv/default/a", "x").text(),
                send(shop, "POST /kv/default?atomic=true", put).text(),
                send(shop, "POST /kv/default", put).text().lines().findFirst().orElseThrow());
        for (String text : problems) {
          JsonNode problem = Json.parse(text.getBytes(StandardCharsets.UTF_8));
          assertEquals("urn:kvorum:problem:busy", problem.path("type").asText(), text);
          assertEquals(limit == Limit.UNKNOWN ? "" : limit.label(), problem.path("limit").asText());
          assertTrue(problem.path("detail").asText().endsWith(limit.remedy()), text);
        }
        assertFalse(audit.with("default\" limit=" + limit.label()).isEmpty(), limit.label());
        expected.put(limit.label(), (long) problems.size());
      }
    }
    String metrics = servers.ports.admin("GET /metrics").text();
    for (Limit limit : Limit.values()) {
      assertTrue(
          metrics.contains("kvorum_refusals_total{limit=\"%s\",} 3.0".formatted(limit.label())),
          limit.label());
    }
    assertEquals(expected, top("").users().getFirst().refusalsByLimit());
    assertEquals(expected, top("").keyspaces().getFirst().refusalsByLimit());
  }

  @Test
  void refusalsOfOtherTypesNameTheirLimitsToo() throws IOException {
    Map<Outcome.OfWrite, String> limits =
        Map.of(
            new Outcome.QuotaExceeded(), "keyspace-quota",
            new Outcome.MemoryFull(), "memory-engine",
            new Outcome.DiskFull(), "disk-space",
            new Outcome.IdempotencyTableFull(), "retry-records",
            new Outcome.IdempotencyTableFull(Limit.USER_RETRY_RECORDS), "user-retry-records",
            new Outcome.NoLeader(), "");
    for (var each : limits.entrySet()) {
      servers.ports.store.writes = Optional.of(each::getKey);
      assertEquals(each.getValue(), limitOf(send(shop, "PUT /kv/default/a", "x")));
    }
    limit("{\"bytesPerSecond\":1}");
    send(shop, "PUT /kv/default/a", "12345");
    assertEquals("user-byte-rate", limitOf(send(shop, "GET /kv/default/a", "")));
  }

  private static String limitOf(Response response) {
    return Json.parse(response.body()).path("limit").asText();
  }

  @Test
  void theMetricsOfAUserEndWithIt() throws IOException {
    send(shop, "POST /kv/default", BATCH);
    assertTrue(
        servers
            .ports
            .admin("GET /metrics")
            .text()
            .contains("kvorum_user_requests_total{user=\"shop\",} 3.0"));
    servers.administer("DELETE /admin/users/shop", "");
    assertFalse(servers.ports.admin("GET /metrics").text().contains("user=\"shop\""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "?atomic=true"})
  void eachLineCountsAndBeyondTheLimitNothingIsDone(String query) throws IOException {
    limit("{\"requestsPerSecond\":1}");
    assertEquals(200, send(shop, "POST /kv/default" + query, BATCH).status());
    servers.ports.store.rows.clear();
    try (var audit = new CapturedLog("audit")) {
      assertEquals("3", send(shop, "PUT /kv/default/a", "x").header("retry-after"));
      assertEquals(429, send(shop, "GET /watch/default", "").status());
      assertEquals(
          List.of(
              "refused reason=rate-limited count=1 address=127.0.0.1 about=\"user shop in keyspace default\" limit=user-request-rate"),
          audit.with("rate-limited count=1 "));
    }
    assertEquals(
        "retry: 2000\n\n",
        send(shop, "GET /watch/default\r\nAccept: text/event-stream", "").text());
    assertEquals(Map.of(), servers.ports.store.rows);
    assertEquals(404, send(viewer, "GET /kv/default/open/a", "").status());
    clock.passMillis(3000);
    assertEquals(201, send(shop, "PUT /kv/default/a", "x").status());
  }

  @Test
  void theHolderOfALockHasHalfOfTheLimitWhateverElseItsUserSends() throws IOException {
    String renewal = "PATCH /kv/default/lock?ttl=10s\r\nIf-Match: \"1\"";
    String release = "DELETE /kv/default/lock\r\nIf-Match: \"1\"";
    limit("{\"requestsPerSecond\":4}");
    for (int second = 0; second < 3; second++) {
      assertEquals(second == 0 ? 4 : 2, admitted("GET /kv/default/lock"));
      assertEquals(0, admitted("PATCH /kv/default/lock?ttl=10s"));
      assertEquals(0, admitted("PUT /kv/default/lock\r\nIf-Match: \"1\""));
      assertEquals(2, admitted(second == 1 ? release : renewal));
      clock.passMillis(1000);
    }
  }

  @Test
  void aHolderWaitsOnlyForTheReserveAndNotForTheExcessOfABatch() throws IOException {
    String renewal = "PATCH /kv/default/lock?ttl=10s\r\nIf-Match: \"1\"";
    limit("{\"requestsPerSecond\":2}");
    send(shop, "POST /kv/default", BATCH.repeat(40));
    assertEquals(1, admitted(renewal));
    assertEquals("60", send(shop, "GET /kv/default/lock", "").header("retry-after"));
    assertEquals("1", send(shop, renewal, "").header("retry-after"));
    clock.passMillis(1000);
    assertEquals(1, admitted(renewal));
  }

  @Test
  void aRequestWithABodyGetsNothingOfTheHoldersReserve() throws IOException {
    String release = "DELETE /kv/default/lock\r\nIf-Match: \"1\"";
    limit("{\"bytesPerSecond\":1000}");
    send(shop, "PUT /kv/default/a", "x".repeat(0x1000));
    assertEquals(429, send(shop, release, "body").status());
    assertEquals(429, sendChunked(shop, release, "body").status());
    assertEquals(412, send(shop, release, "").status());
  }

  /** How many requests the user can send before one is beyond its limit. */
  private int admitted(String head) throws IOException {
    int count = 0;
    while (send(shop, head, "").status() != 429) {
      count++;
    }
    return count;
  }

  @Test
  void largeBodiesPassInBothDirectionsAndArePaidForAfterwards() throws IOException {
    limit("{\"bytesPerSecond\":1000}");
    String value = "x".repeat(0x1000);
    assertEquals(201, send(shop, "PUT /kv/default/a", value).status());
    assertWaitsFourSeconds();
    assertEquals(value, send(shop, "GET /kv/default/a", "").text());
    assertWaitsFourSeconds();
    assertTrue(send(shop, "GET /kv/default", "").text().contains(value));
    assertWaitsFourSeconds();
    assertEquals(200, sendChunked(shop, "PUT /kv/default/a", value).status());
    assertWaitsFourSeconds();
  }

  @Test
  void aScanEndsWithACursorAtTheLimitAndASnapshotDoesNot() throws IOException {
    for (int i = 0; i < 1500; i++) {
      servers.ports.store.rows.put(
          RawConnection.latin1("k" + i), new FakeStore.Row(new byte[1], 1));
    }
    limit("{\"bytesPerSecond\":1000}");
    assertTrue(send(shop, "GET /kv/default?limit=2000", "").text().contains("cursor"));
    clock.passMillis(600_000);
    assertEquals(
        1500, send(shop, "GET /kv/default?limit=2000&snapshot=true", "").text().lines().count());
  }

  @Test
  void newRightsKeepTheLimitsAndTheDebtAndNewLimitsClearIt() throws IOException {
    limit("{\"requestsPerSecond\":1}");
    send(shop, "POST /kv/default", BATCH);
    servers.administer(
        "PUT /admin/users/shop", "{\"grants\":[{\"keyspace\":\"*\",\"may\":[\"read\"]}]}");
    assertEquals(429, send(shop, "GET /kv/default/a", "").status());
    ClusterState state = servers.ports.cluster.state();
    assertEquals(
        state.access(), MetaJson.decode(MetaJson.encode(state), ClusterState.class).access());
    limit("{\"requestsPerSecond\":2}");
    assertEquals(200, send(shop, "GET /kv/default/a", "").status());
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1", "1.5", "null", "\"5\"", "99999999999999999999"})
  void unclearSettingsAreRefused(String value) throws IOException {
    assertEquals(
        400,
        servers
            .administer("PUT /admin/users/shop/limits", "{\"bytesPerSecond\":" + value + "}")
            .status());
    assertEquals(
        400,
        servers
            .administer("PUT /admin/keyspaces/default", "{\"logWrites\":" + value + "}")
            .status());
  }

  @Test
  void everyKindOfWriteIsLoggedWithoutItsValueOnceThatIsOn() throws IOException {
    send(shop, "PUT /kv/default/before", "secret");
    servers.administer("PUT /admin/keyspaces/default", "{\"logWrites\":true}");
    servers.administer("PUT /admin/keyspaces/default", "{\"quotaBytes\":0}");
    String etag = send(shop, "PUT /kv/default/x%0A%22", "secret").header("etag");
    send(shop, "GET /kv/default/before", "");
    send(viewer, "POST /kv/default", BATCH);
    send(shop, "PATCH /kv/default?key64=_w&add=1", "");
    send(shop, "PATCH /kv/default/before?ttl=1h", "");
    send(shop, "POST /kv/default", "{\"key\":\"a\",\"value\":\"secret\"}");
    send(shop, "POST /kv/default?atomic=true", BATCH);
    send(shop, "DELETE /kv/default?prefix=b", "");
    send(shop, "DELETE /kv/default/" + shop.text(), "");
    servers.close();

    String log = servers.writeLog.toString(UTF_8);
    List<JsonNode> lines = log.lines().map(line -> Json.parse(line.getBytes(UTF_8))).toList();
    assertEquals(
        List.of(
            "put 201",
            "add 201",
            "touch 200",
            "put 201",
            "put 200",
            "delete 404",
            "delete-range 200",
            "delete 404"),
        lines.stream()
            .map(line -> line.path("operation").asText() + " " + line.path("status"))
            .toList());
    assertEquals(
        List.of(
            Instant.ofEpochMilli(clock.wallMillis()).toString(),
            "shop",
            "127.0.0.1",
            "default",
            "put",
            "201",
            etag,
            "x\n\""),
        lines.getFirst().valueStream().map(JsonNode::asText).toList());
    assertTrue(
        log.contains("\"key64\":\"_w\"")
            && log.contains("\"start\":\"b\",\"end\":\"c\",\"deleted\":1"),
        log);
    assertFalse(log.contains("secret") || log.contains(shop.text()), log);
  }

  @Test
  void aFullQuotaNamesAHistoryOfValues() throws IOException {
    servers.ports.store.writes = Optional.of(Outcome.QuotaExceeded::new);
    Response plain = send(shop, "PUT /kv/default/a", "x");
    assertTrue(plain.text().contains("delete keys"));
    servers.ports.cluster.change(new KeyspaceCommand.SetHistory(0, 3_600_000));
    servers.ports.cluster.change(new KeyspaceCommand.SetHistoryKeeps(0, HistoryKeeps.VALUES));
    assertTrue(send(shop, "PUT /kv/default/a", "x").text().contains("deleted values for 1h"));

    servers.ports.store.rows.put(RawConnection.latin1("a"), new FakeStore.Row(plain.body(), 1));
    assertEquals(
        plain.text(), send(shop, "GET /kv/default/a", "").text(), "a value stays as it is");
  }

  private void assertWaitsFourSeconds() throws IOException {
    assertEquals("4", send(shop, "GET /kv/default/a", "").header("retry-after"));
    clock.passMillis(60_000);
  }

  private void limit(String body) throws IOException {
    assertEquals(200, servers.administer("PUT /admin/users/shop/limits", body).status());
  }

  private Response send(Token user, String head, String body) throws IOException {
    return servers.ports.client(head + ClosedServers.bearer(user), body);
  }

  private Response sendChunked(Token user, String head, String body) throws IOException {
    try (var connection = servers.ports.connect()) {
      connection.send(
          RawConnection.latin1(
              TestServers.versioned(head + ClosedServers.bearer(user))
                  + "\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n"
                  + "%x\r\n%s\r\n0\r\n\r\n".formatted(body.length(), body)));
      return connection.read();
    }
  }

  private TopInfo top(String query) throws IOException {
    try (var connection = servers.connect(servers.adminTlsPort())) {
      String head = TestServers.versioned("GET /admin/top" + query + ClosedServers.bearer(viewer));
      return AdminJson.read(
          Json.parse(connection.exchange(head, new byte[0]).body()), TopInfo.class);
    }
  }
}
