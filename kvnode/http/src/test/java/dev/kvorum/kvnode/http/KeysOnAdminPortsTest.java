package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.kvnode.access.AccessMode;
import dev.kvorum.kvnode.access.Grant;
import dev.kvorum.kvnode.access.Right;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The admin ports give nobody a key that the client ports would refuse. */
@Timeout(600)
class KeysOnAdminPortsTest {

  private static final Grant READ = new Grant("default", "orders/", List.of(Right.READ));

  @TempDir Path folder;

  @Test
  void anOpenNodeHasTheSameKeysOnBothPorts() throws IOException {
    try (var servers = new TestServers()) {
      assertEquals(2, servers.admin("PUT /kv/default/a", "1").status() / 100);
      assertEquals("1", servers.client("GET /kv/default/a").text());
      assertEquals("1", servers.admin("GET /kv/default/a").text());
      String tooLarge = "x".repeat(HttpLimits.DEFAULT.valueBytesMax() + 1);
      assertEquals(413, servers.admin("PUT /kv/default/a", tooLarge).status());
    }
  }

  @Test
  void theTlsPortChecksTokensAndGrants() throws IOException {
    try (var servers = new ClosedServers(folder, AccessMode.ENFORCED)) {
      String reader = ClosedServers.bearer(servers.user("reader", AdminLevel.NONE, READ));
      String admin = ClosedServers.bearer(servers.user("admin", AdminLevel.ALL));
      assertEquals(401, overTls(servers, "GET /kv/default/orders/1").status());
      assertEquals(404, overTls(servers, "GET /kv/default/orders/1" + reader).status());
      assertEquals(403, overTls(servers, "GET /kv/default/other" + reader).status());
      assertEquals(403, overTls(servers, "PUT /kv/default/orders/1" + reader).status());
      assertEquals(403, overTls(servers, "GET /kv/default/orders/1" + admin).status());
      assertEquals(200, overTls(servers, "GET /console/").status());
    }
  }

  @ParameterizedTest
  @CsvSource({"ENFORCED, false", "ENFORCED, true", "OBSERVE, true", "OPEN, true"})
  void thePlainPortRefusesKeysAndAsksForNoToken(AccessMode mode, boolean clientsNeedTls)
      throws IOException {
    try (var servers = new ClosedServers(folder, mode, clientsNeedTls, HttpLimits.DEFAULT)) {
      String reader = ClosedServers.bearer(servers.user("reader", AdminLevel.NONE, READ));
      for (String token : List.of("", reader)) {
        Response answer = servers.ports.admin("GET /kv/default/orders/1" + token);
        answer.assertSays(403, "tls-required");
        assertEquals("", answer.header("www-authenticate"));
      }
      assertEquals(404, overTls(servers, "GET /kv/default/orders/1" + reader).status());
    }
  }

  @ParameterizedTest
  @CsvSource({"OPEN, true", "OBSERVE, true", "OPEN, false"})
  void rowsAndTokensNeedTlsIfClientsDo(AccessMode mode, boolean clientsNeedTls) throws IOException {
    try (var servers = new ClosedServers(folder, mode, clientsNeedTls, HttpLimits.DEFAULT)) {
      for (String request :
          List.of(
              "POST /admin/cuts",
              "GET /admin/cuts/5f0c2a9be1d47c01/rows?shard=1&node=7",
              "GET /admin/cuts/leaderless/3/rows",
              "GET /admin/undecided/default",
              "POST /admin/restores",
              "POST /admin/restores/3/rows",
              "POST /admin/users/ana/tokens")) {
        String plain = servers.ports.admin(request).text();
        assertEquals(clientsNeedTls, plain.contains("tls-required"), request + ": " + plain);
        assertFalse(overTls(servers, request).text().contains("tls-required"), request);
      }
      assertEquals(200, servers.ports.admin("GET /admin/status").status());
    }
  }

  @Test
  void reportsNameKeysOnlyOverTlsIfClientsNeedIt() throws IOException {
    try (var servers = new ClosedServers(folder, AccessMode.OPEN, true, HttpLimits.DEFAULT)) {
      overTls(servers, "GET /kv/default/orders/17");
      servers.ports.cluster.compared(1, 101L);

      for (String report : List.of("GET /admin/comparison", "GET /admin/top")) {
        assertTrue(overTls(servers, report).text().contains("orders/17"), report);
        Response plain = servers.ports.admin(report);
        assertEquals(200, plain.status());
        assertFalse(plain.text().contains("orders/17"), plain::text);
      }
    }
  }

  @Test
  void anObservingNodeCountsThePortAndTheMissingGrant() throws IOException {
    try (var servers = new ClosedServers(folder, AccessMode.OBSERVE)) {
      String reader = ClosedServers.bearer(servers.user("reader", AdminLevel.NONE, READ));
      assertEquals(404, servers.ports.admin("GET /kv/default/other" + reader).status());
      String metrics = servers.ports.admin("GET /metrics").text();
      for (String reason : List.of("plain-admin-port", "forbidden")) {
        assertTrue(metrics.contains("would_refuse_total{reason=\"" + reason + "\",} 1.0"), reason);
      }
    }
  }

  @Test
  void slowKeysLeaveRoomForProbesAndClients() throws Exception {
    var begun = new CountDownLatch(AdminKeyRequests.IN_FLIGHT_MAX);
    var outcome = new CompletableFuture<Outcome.OfRead>();
    List<RawConnection> slow = new ArrayList<>();
    try (var servers = new TestServers()) {
      servers.store.reads =
          Optional.of(
              () -> {
                begun.countDown();
                return outcome.join();
              });
      while (slow.size() < AdminKeyRequests.IN_FLIGHT_MAX) {
        slow.add(new RawConnection(servers.servers.adminPort()));
        slow.getLast().send(RawConnection.latin1("GET /kv/default/a HTTP/1.0\r\n\r\n"));
      }
      begun.await();

      assertEquals(503, servers.admin("PUT /kv/default/b").status());
      assertEquals(200, servers.admin("GET /health/live").status());
      assertEquals(200, servers.admin("GET /admin/status").status());
      assertEquals(2, servers.client("PUT /kv/default/b").status() / 100);

      outcome.complete(new Outcome.Missing(OptionalLong.empty()));
      for (RawConnection connection : slow) {
        try (connection) {
          assertEquals(404, connection.read().status());
          assertTrue(connection.atEnd());
        }
      }
      assertEquals(2, servers.admin("PUT /kv/default/b").status() / 100);
    }
  }

  private static Response overTls(ClosedServers servers, String head) throws IOException {
    try (var connection = servers.connect(servers.adminTlsPort())) {
      return connection.exchange(TestServers.versioned(head), new byte[0]);
    }
  }
}
