package dev.kvorum.kvnode.http.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.kvnode.CapturedLog;
import dev.kvorum.kvnode.access.AccessMode;
import dev.kvorum.kvnode.access.Authentication;
import dev.kvorum.kvnode.access.Grant;
import dev.kvorum.kvnode.access.Right;
import dev.kvorum.kvnode.access.Token;
import dev.kvorum.kvnode.http.ClosedServers;
import dev.kvorum.kvnode.http.FakeStore;
import dev.kvorum.kvnode.http.RawConnection;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.TestServers;
import dev.kvorum.kvnode.http.common.AuditLog;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.http.common.HttpSecurity;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.connection.ClientSession;
import dev.kvorum.kvnode.meta.UserCommand;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.tls.LiveTls;
import dev.kvorum.kvnode.tls.TestCa;
import dev.kvorum.kvnode.tls.TlsSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Good and bad credentials. */
@Timeout(600)
class AuthenticationTest {

  private static final Grant ORDERS =
      new Grant("default", "orders/", List.of(Right.READ, Right.WRITE));
  private static final String PUT = "PUT /kv/default/orders/1";
  private static final byte[] NOTHING = {};

  private final CapturedLog audit = new CapturedLog("audit");
  @TempDir private Path folder;
  private ClosedServers servers;
  private Token token;

  @BeforeEach
  void start() throws IOException {
    start(AccessMode.ENFORCED);
  }

  private void start(AccessMode mode) throws IOException {
    servers = new ClosedServers(folder, mode);
    token = servers.user("orders", AdminLevel.NONE, ORDERS);
  }

  @AfterEach
  void stop() {
    servers.close();
    audit.close();
  }

  @ParameterizedTest
  @CsvSource({
    "X-Other: 1, no-token, Send a token",
    "Authorization: TOKEN, misplaced-token, counts only in the header",
    "Authorization: Basic TOKEN, misplaced-token, counts only in the header",
    "X-Api-Key: TOKEN, misplaced-token, counts only in the header",
    "Authorization: Bearer CUT, damaged-token, cut off",
    "Authorization: Bearer eyJhbGciOi, damaged-token, begins with kvt_",
    "Authorization: Bearer FOREIGN, unknown-token, unknown to this cluster",
    "Authorization: Bearer EXPIRED, expired-token, unknown to this cluster"
  })
  void aBadTokenGetsAReasonALineInTheLogAndLeavesNoTrace(String header, String reason, String said)
      throws IOException {
    String sent =
        header
            .replace("TOKEN", token.text())
            .replace("CUT", token.text().substring(0, 70))
            .replace("FOREIGN", Token.generate(new SplittableRandom(1)).text())
            .replace("EXPIRED", servers.token("orders", System.currentTimeMillis()).text());
    try (var connection = servers.ports.connect()) {
      assertEquals(201, exchange(connection, PUT + ClosedServers.bearer(token)).status());
      Response refused = exchange(connection, PUT + "\r\n" + sent);
      assertEquals(401, refused.status());
      assertEquals("Bearer", refused.header("www-authenticate"));
      assertTrue(refused.text().contains(said), refused.text());
      assertEquals(1, audit.with("refused reason=" + reason + " count=1 address=127.0.0.1").size());
      assertFalse((refused.text() + audit.lines()).matches("(?s).*[0-9a-f]{20}.*"));
      assertTrue(metrics().contains("kvorum_access_refused_total{reason=\"" + reason + "\",} 1.0"));
      assertEquals(200, exchange(connection, PUT + ClosedServers.bearer(token)).status());
    }
  }

  @Test
  void aTokenExpiresByTheDateOfTheMajority() throws IOException {
    String request = PUT + ClosedServers.bearer(servers.token("orders", 2_000));
    servers.ports.cluster.date = () -> 1_999;
    assertEquals(201, servers.ports.client(request, "").status());
    servers.ports.cluster.date = () -> 2_000;
    assertEquals(401, servers.ports.client(request, "").status());
  }

  @Test
  void amongConflictingDatesNoExpiredTokenIsAccepted() throws IOException {
    String request = PUT + ClosedServers.bearer(servers.token("orders", 2_000));
    servers.ports.cluster.conflictingDates =
        List.of(1_000L, servers.ports.cluster.date.getAsLong());
    assertEquals(401, servers.ports.client(request, "").status());
  }

  @Test
  void aPasswordHasTheRightsOfItsTokenAndNotOfItsName() throws IOException {
    servers.user("root", AdminLevel.ALL, new Grant("default", "", List.of(Right.WRITE)));
    String header = basic("root:" + token.text());
    try (var connection = servers.ports.connect()) {
      assertEquals(201, exchange(connection, PUT + header).status());
      assertEquals(403, exchange(connection, "PUT /kv/default/a" + header).status());
      assertEquals(401, exchange(connection, PUT).status());
      servers.change(revision -> new UserCommand.RevokeToken(revision, token.id()));
      assertEquals(401, exchange(connection, PUT + header).status());
    }
  }

  @Test
  void aBadPasswordGetsTheChallengeBearer() throws IOException {
    Map<String, String> passwords =
        Map.of(
            "misplaced-token", "of-a-proxy",
            "damaged-token", token.text().substring(0, 70),
            "unknown-token", Token.generate(new SplittableRandom(1)).text());
    for (var each : passwords.entrySet()) {
      Response refused = servers.ports.client(PUT + basic("app:" + each.getValue()));
      assertEquals(401, refused.status());
      assertEquals("Bearer", refused.header("www-authenticate"));
      assertEquals(1, audit.with("reason=" + each.getKey()).size());
      assertFalse((refused.text() + audit.lines()).matches("(?s).*(\\w{20}|of-a-proxy).*"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"OPEN", "OBSERVE"})
  void theCredentialsOfAProxyPassUnlessAccessIsEnforced(AccessMode mode) throws IOException {
    servers.close();
    start(mode);
    assertEquals(201, servers.ports.client(PUT + basic("proxy:secret")).status());
    assertEquals(200, servers.ports.client(PUT + basic("proxy:kvt_")).status());
    assertEquals(200, servers.ports.client(PUT + "\r\nAuthorization: Basic ?").status());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Authorization Basic PAIR",
        "Authorization : Basic PAIR",
        "Authorization: Basic PAIR\0x",
        "Authorization: Basic\r\n PAIR",
        "Authorization: Basic PAIR\nX: y",
        "Authorization Basic PAIR: x"
      })
  void aMalformedHeaderIsNotRepeated(String header) throws IOException {
    String pair = AuthorizationHeaderTest.base64("app:" + token.text());
    Response response = servers.ports.client(PUT + "\r\n" + header.replace("PAIR", pair));
    assertEquals(400, response.status());
    assertFalse(response.text().contains(pair.substring(40, 48)), response::text);
  }

  @Test
  void aPageOfAnotherSiteIsRefusedAndLoggedThoughItsBrowserHasACertificate() throws IOException {
    assertEquals(
        403, servers.administer("GET /admin/users\r\nOrigin: https://other.example", "").status());
    assertEquals(1, audit.with("reason=cross-site").size());
    assertTrue(audit.lines().getFirst().contains("https://other.example"));
  }

  @Test
  void aTokenInAUrlIsNeitherTakenNorRepeated() throws IOException {
    String secret = token.text().substring(20, 40);
    assertEquals(
        401, servers.ports.client("GET /kv/default/orders/1?token=" + token.text()).status());
    for (String path : List.of("/tokens/", "/users/", "/keyspaces/", "/operations/", "/status?")) {
      Response response = servers.administer("DELETE /admin" + path + token.text(), "");
      assertTrue(response.status() >= 400 && !response.text().contains(secret), response.text());
    }
    assertEquals(List.of(), audit.with(secret));
  }

  @Test
  void anOpenConnectionLosesARevokedTokenWithItsNextRequest() throws IOException {
    try (var connection = servers.ports.connect()) {
      assertEquals(201, exchange(connection, PUT + ClosedServers.bearer(token)).status());
      servers.change(revision -> new UserCommand.RevokeToken(revision, token.id()));
      assertEquals(401, exchange(connection, PUT + ClosedServers.bearer(token)).status());
    }
  }

  @Test
  void aConnectionRemembersNeitherATokenNorACertificateBeyondItsEnd() throws IOException {
    Instant[] now = {Instant.now()};
    LiveTls tls = TestCa.live(TlsSettings.Mode.REQUIRED, servers.files, () -> now[0]);
    var authenticator =
        new Authenticator(servers.ports.cluster.map::state, Optional.of(tls), () -> now[0]);
    Instant end = now[0].plusSeconds(60);
    var chain = List.of(ClosedServers.CA.issueUntil(end).certificate());
    for (String header :
        List.of("", "Bearer " + servers.token("orders", end.toEpochMilli()).text())) {
      var session = new ClientSession(() -> chain);
      now[0] = end.minusSeconds(60);
      assertInstanceOf(Authentication.Proven.class, authenticator.authenticate(header, session));
      now[0] = end.plusSeconds(1);
      assertInstanceOf(Authentication.Failed.class, authenticator.authenticate(header, session));
    }
  }

  @Test
  void onlyTheNodesOwnValidCertificateMakesAnAdministrator() throws IOException {
    assertEquals(200, servers.administer("GET /admin/users", "").status());
    assertEquals(
        401, servers.administer("GET /admin/users\r\nX-Forwarded-For: 10.0.0.1", "").status());
    Map<String, TestCa.Issued> bad =
        Map.of(
            "has expired at", ClosedServers.CA.issueUntil(Instant.now().minusSeconds(60)),
            "no trusted CA", new TestCa("cluster").issue(),
            "a node's needs", ClosedServers.CA.issue("shop.test.svc"));
    for (var each : bad.entrySet()) {
      try (var connection = servers.connect(servers.adminTlsPort(), each.getValue())) {
        assertEquals(401, exchange(connection, "GET /admin/users").status());
        assertEquals(1, audit.with(each.getKey()).size(), audit.lines()::toString);
        assertEquals(200, exchange(connection, "GET /health/live").status());
      }
    }
  }

  @Test
  void aRefusalIsTheSameWhetherTheKeyOrKeyspaceExistsOrNot() throws IOException {
    servers.ports.store.rows.put(RawConnection.latin1("a"), new FakeStore.Row(NOTHING, 1));
    for (String path : List.of("default/a", "default/b", "missing/a", "default/a?r=one")) {
      Response response = servers.ports.client("GET /kv/" + path + ClosedServers.bearer(token));
      assertEquals(403, response.status());
      assertEquals(
          "User orders may read and write keys of default that begin with orders/.",
          Json.parse(response.body()).path("detail").asText());
    }
  }

  @Test
  void aRequestIsRefusedBeforeItsBodyIsSent() throws IOException {
    try (var connection = servers.ports.connect()) {
      String head = "\r\nExpect: 100-continue\r\nContent-Length: 9" + ClosedServers.bearer(token);
      assertEquals(403, exchange(connection, "PUT /kv/default/a" + head).status());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"token", "user", "right"})
  void aRunningWatchEndsWithItsTokenItsUserOrItsRight(String taken) throws IOException {
    servers.ports.store.changes =
        _ -> new ChangesResult.Page(HashRange.ALL, 100, List.of(), ShardScan.Rest.NOTHING);
    try (var connection = servers.ports.connect()) {
      connection.send(
          RawConnection.latin1(
              "GET /watch/default?prefix=orders/ HTTP/1.1\r\nHost: x"
                  + ClosedServers.bearer(token)
                  + "\r\n\r\n"));
      assertEquals("HTTP/1.1 200 OK", connection.line());
      while (!connection.line().isEmpty()) {}
      assertTrue(connection.chunk().length > 0);
      takeAway(taken);
      int chunks = 0;
      while (connection.chunk().length > 0) {
        assertTrue(++chunks < 3, "the watch goes on");
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "GET, token",
    "GET, user",
    "GET, right",
    "DELETE, token",
    "DELETE, user",
    "DELETE, right"
  })
  void aRunningScanOrDeletionReadsNoFurtherPage(String method, String taken) throws IOException {
    for (int i = 0; i < 5_000; i++) {
      servers.ports.store.rows.put(
          RawConnection.latin1("orders/" + i), new FakeStore.Row(NOTHING, 1));
    }
    var pages = new AtomicInteger();
    servers.ports.store.pages =
        _ -> {
          if (pages.incrementAndGet() == 1) {
            takeAway(taken);
          }
          return Optional.empty();
        };
    String limit = method.equals("GET") ? "&limit=5000" : "";
    Response answer =
        servers.ports.client(
            method + " /kv/default?prefix=orders/" + limit + ClosedServers.bearer(token));
    String end = method.equals("GET") ? "\"cursor\":\"" : "has ended during the request";
    assertTrue(answer.text().contains(end), answer::text);
    assertEquals(1, pages.get());
    assertEquals(5_000, servers.ports.store.rows.size());
  }

  /** The lines have one key, so each begins when the one before it has ended. */
  @ParameterizedTest
  @CsvSource({"token, 401", "user, 401", "right, 403"})
  void aRunningBatchBeginsNoFurtherLine(String taken, int status) throws IOException {
    servers.ports.store.writes =
        Optional.of(
            () -> {
              takeAway(taken);
              LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
              return new Outcome.Created(1);
            });
    String lines =
        "{\"key\":\"orders/1\",\"value\":\"x\"}\n{\"op\":\"get\",\"key\":\"orders/1\"}\n";
    Response batch = servers.ports.client("POST /kv/default" + ClosedServers.bearer(token), lines);
    assertEquals(
        List.of("{\"status\":201", "{\"status\":" + status, "{\"lines\":2"),
        batch.text().lines().map(line -> line.split(",")[0]).toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "?atomic=true"})
  void aBatchWhoseBodyArrivesAfterTheRevocationIsNotExecuted(String query) throws IOException {
    String line = "{\"key\":\"orders/1\",\"value\":\"x\"}";
    try (var connection = servers.ports.connect()) {
      String head =
          "POST /kv/default%s HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: %d%s\r\n\r\n";
      connection.send(
          RawConnection.latin1(head.formatted(query, line.length(), ClosedServers.bearer(token))));
      assertEquals("HTTP/1.1 100 Continue", connection.line());
      while (!connection.line().isEmpty()) {}
      takeAway("token");
      LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
      connection.send(RawConnection.latin1(line));
      Response answer = connection.read();
      assertTrue(answer.text().contains("\"status\":401"), answer.text());
      assertEquals(query.isEmpty() ? "" : "Bearer", answer.header("www-authenticate"));
      assertTrue(servers.ports.store.rows.isEmpty());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"token", "user", "grant"})
  void aPutWhoseRightEndsWhileItWaitsTakesNothing(String taken)
      throws IOException { // safety rule W4
    servers.ports.store.onJoin = () -> takeAway(taken);
    Response answer =
        servers.ports.client(
            "PUT /kv/default/orders/lock?wait=2s\r\nIf-None-Match: *"
                + ClosedServers.bearer(token));
    assertEquals(403, answer.status(), answer.text());
    assertTrue(servers.ports.store.rows.isEmpty());
  }

  private void takeAway(String taken) {
    servers.change(
        revision ->
            switch (taken) {
              case "token" -> new UserCommand.RevokeToken(revision, token.id());
              case "user" -> new UserCommand.RemoveUser(revision, "orders");
              default -> new UserCommand.PutUser(revision, "orders", List.of(), AdminLevel.NONE);
            });
  }

  @Test
  void observeServesEverythingAndCountsWhatEnforcedWouldRefuse() throws IOException {
    servers.close();
    start(AccessMode.OBSERVE);
    assertEquals(201, servers.ports.client("PUT /kv/default/a").status());
    String lines = "{\"key\":\"a\",\"value\":\"x\"}\n{\"op\":\"get\",\"key\":\"a\"}\n";
    Response batch = servers.ports.client("POST /kv/default" + ClosedServers.bearer(token), lines);
    assertTrue(batch.text().endsWith("\"failed\":0}\n"), batch.text());
    assertEquals(201, servers.ports.client(PUT + ClosedServers.bearer(token)).status());
    assertTrue(metrics().contains("kvorum_access_would_refuse_total{reason=\"no-token\",} 1.0"));
    assertTrue(metrics().contains("kvorum_access_would_refuse_total{reason=\"forbidden\",} 1.0"));
    assertEquals(
        200, servers.ports.admin("GET /admin/status" + ClosedServers.bearer(token)).status());
    assertTrue(metrics().contains("_would_refuse_total{reason=\"plain-admin-port\",} 1.0"));
    assertEquals(3, audit.with("would refuse").size());
  }

  @Test
  void withoutAnyUserEnforcedLetsNoClientIn() throws IOException {
    try (var fresh =
        new TestServers(
            HttpOptions.onAnyPort()
                .with(new HttpSecurity(Optional.empty(), AccessMode.ENFORCED)))) {

      assertEquals(401, fresh.client(PUT).status());
      assertEquals(401, fresh.client(PUT + ClosedServers.bearer(token)).status());
    }
  }

  @Test
  void repeatedRefusalsAreLoggedOnceAMinuteWithTheirNumber() {
    Queue<Runnable> inAMinute = new ArrayDeque<>();
    var log = new AuditLog(inAMinute::add);
    var client = new InetSocketAddress("127.0.0.1", 1);
    IntStream.range(0, 1000).forEach(_ -> log.refused("refused", "no-token", "", client));
    IntStream.range(0, 1000)
        .forEach(each -> log.refused("refused", "unknown-token", "token " + each, client));
    assertEquals(65, audit.lines().size());
    while (!inAMinute.isEmpty()) {
      inAMinute.remove().run();
    }
    assertEquals(1, audit.with("reason=no-token count=999").size());
    assertEquals(1, audit.with("reason=unknown-token count=936").size());
  }

  private static String basic(String pair) {
    return "\r\nAuthorization: Basic " + AuthorizationHeaderTest.base64(pair);
  }

  private static Response exchange(RawConnection connection, String head) throws IOException {
    return connection.exchange(TestServers.versioned(head), NOTHING);
  }

  private String metrics() throws IOException {
    return servers.ports.admin("GET /metrics").text();
  }
}
