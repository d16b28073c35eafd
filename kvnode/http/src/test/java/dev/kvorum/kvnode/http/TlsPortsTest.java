package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.tls.PemFile;
import dev.kvorum.kvnode.CapturedLog;
import dev.kvorum.kvnode.access.AccessMode;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(600)
class TlsPortsTest {

  private static final byte[] NOTHING = {};

  @TempDir private Path folder;

  @Test
  void largeValuesGoBothWaysOnOneConnection() throws IOException {
    byte[] value = new byte[1 << 20];
    new SplittableRandom(1).nextBytes(value);
    try (var servers = new ClosedServers(folder, AccessMode.OPEN);
        var connection = servers.connect(servers.clientTlsPort())) {
      assertEquals(201, connection.exchange("PUT /kv/default/a HTTP/1.1", value).status());
      assertArrayEquals(
          value,
          connection.exchange("GET /kv/default/a HTTP/1.1\r\nConnection: close", NOTHING).body());
      assertTrue(connection.atEnd());
    }
  }

  /** A 404 would say that there is no such key. */
  @Test
  void whereClientsNeedTlsThePlainPortServesOnlyHealth() throws IOException {
    try (var servers = new ClosedServers(folder, AccessMode.OPEN, true, HttpLimits.DEFAULT)) {
      for (String path : List.of("/kv/default/a", "/watch/default")) {
        servers.ports.client("GET " + path).assertSays(403, ":tls-required");
      }
      assertEquals(200, servers.ports.client("GET /health/ready").status());
    }
  }

  @Test
  void aClientWithoutTlsOrWithAnOldOneIsToldAndLogged() throws IOException {
    try (var audit = new CapturedLog("audit");
        var servers = new ClosedServers(folder, AccessMode.OPEN);
        var old =
            (SSLSocket)
                javax.net.ssl.SSLSocketFactory.getDefault()
                    .createSocket("127.0.0.1", servers.adminTlsPort())) {
      Response plain = RawConnection.once(servers.clientTlsPort(), "GET /kv/default/a HTTP/1.1");
      assertTrue(plain.text().contains("use https://"), plain.text());
      assertEquals(1, audit.with("the client speaks without TLS").size());
      old.setEnabledProtocols(new String[] {"TLSv1.2"});
      String alert = assertThrows(SSLException.class, old::startHandshake).getMessage();
      assertTrue(alert.contains("protocol_version"), alert);
    }
  }

  @Test
  void clientPortServesTls12() throws Exception {
    byte[] value = new byte[1 << 20];
    new SplittableRandom(1).nextBytes(value);
    try (var servers = new ClosedServers(folder, AccessMode.OPEN);
        var connection = new RawConnection(tls12(servers.clientTlsPort()))) {
      assertEquals(201, connection.exchange("PUT /kv/default/a HTTP/1.1", value).status());
      assertArrayEquals(
          value,
          connection.exchange("GET /kv/default/a HTTP/1.1\r\nConnection: close", NOTHING).body());
      assertTrue(connection.atEnd());
    }
  }

  @Test
  void tls12NeedsAnAeadCipher() throws Exception {
    try (var servers = new ClosedServers(folder, AccessMode.OPEN);
        var socket = tls12(servers.clientTlsPort())) {
      socket.setEnabledCipherSuites(new String[] {"TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256"});
      String alert = assertThrows(SSLException.class, socket::startHandshake).getMessage();
      assertTrue(alert.contains("handshake_failure"), alert);
    }
  }

  @Test
  void tls12IsNotRenegotiated() throws Exception {
    try (var servers = new ClosedServers(folder, AccessMode.OPEN);
        var socket = tls12(servers.clientTlsPort());
        var connection = new RawConnection(socket)) {
      assertEquals(200, connection.exchange("GET /health/live HTTP/1.1", NOTHING).status());
      assertThrows(
          IOException.class,
          () -> {
            socket.startHandshake();
            connection.exchange("GET /health/live HTTP/1.1", NOTHING);
          });
    }
  }

  private static SSLSocket tls12(int port) throws Exception {
    KeyStore cas = KeyStore.getInstance("PKCS12");
    cas.load(null, null);
    cas.setCertificateEntry("ca", ClosedServers.CA.certificate());
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(cas);
    SSLContext context = SSLContext.getInstance("TLSv1.2");
    context.init(null, trust.getTrustManagers(), null);
    return (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port);
  }

  @Test
  void aHandshakeThatStallsIsCutOff() throws IOException {
    HttpLimits usual = HttpLimits.DEFAULT;
    Duration hour = Duration.ofHours(1);
    var limits =
        new HttpLimits(
            usual.keyBytesMax(),
            usual.valueBytesMax(),
            usual.scanRowsMax(),
            usual.requests(),
            new HttpLimits.Timeouts(hour, hour, hour, Duration.ofMillis(400)));
    try (var servers = new ClosedServers(folder, AccessMode.OPEN, false, limits);
        var stalled = new RawConnection(servers.clientTlsPort())) {
      stalled.send(new byte[] {0x16, 0x03, 0x01, 0x02, 0x00, 0x01});
      assertTrue(stalled.atEnd());
    }
  }

  @Test
  void aDrainAnswersARequestInFlightOnTheTlsPort() throws Exception {
    var entered = new CountDownLatch(1);
    var release = new CountDownLatch(1);
    try (var servers = new ClosedServers(folder, AccessMode.OPEN);
        var connection = servers.connect(servers.clientTlsPort());
        var idle = servers.connect(servers.clientTlsPort())) {
      servers.ports.store.writes = Optional.of(() -> FakeStore.awaited(entered, release));
      connection.send(RawConnection.latin1("PUT /kv/default/a HTTP/1.1\r\nHost: x\r\n\r\n"));
      entered.await();
      var drained =
          CompletableFuture.supplyAsync(() -> servers.ports.servers.drain(Duration.ofMinutes(5)));
      assertTrue(idle.atEnd());
      release.countDown();
      assertEquals(201, connection.read().status());
      assertEquals(0, drained.get().cutOff());
    }
  }

  @Test
  void statusAndMetricsNameTheCertificate() throws IOException {
    try (var servers = new ClosedServers(folder, AccessMode.ENFORCED)) {
      var presented = PemFile.read(servers.files.certificate()).certificates().getFirst();
      Instant end = presented.getNotAfter().toInstant();
      assertEquals(
          "{\"tlsNodes\":\"required\",\"tlsClients\":\"optional\",\"access\":\"enforced\",\"certificate\":{\"serial\":\"%X\",\"notAfter\":\"%s\"}}"
              .formatted(presented.getSerialNumber(), end),
          Json.parse(servers.administer("GET /admin/status", "").body())
              .path("security")
              .toString());
      String metrics = servers.ports.admin("GET /metrics").text();
      assertTrue(
          metrics.contains("_seconds{certificate=\"node\",} " + (double) end.getEpochSecond()));
      assertTrue(metrics.contains("kvorum_certificate_files_usable 1.0"));
    }
  }
}
