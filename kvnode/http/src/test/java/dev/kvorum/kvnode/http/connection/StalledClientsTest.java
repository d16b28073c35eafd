package dev.kvorum.kvnode.http.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.CapturedLog;
import dev.kvorum.kvnode.http.FakeStore;
import dev.kvorum.kvnode.http.RawConnection;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.TestServers;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.system.ShortageWarning;
import io.helidon.webserver.CloseConnectionException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients that send half a request, or read half a response, don't block others for long. */
@Timeout(600)
class StalledClientsTest {

  private static final int IN_FLIGHT_MAX = 4;

  /** Larger than the sockets' buffers. */
  private static final int LARGE_BYTES = 16 << 20;

  private static final ClientStallTimer.WaitLimits LIMITS = new ClientStallTimer.WaitLimits(100, 8);

  private static HttpLimits limits(Duration idleConnection, Duration stalledClient) {
    return new HttpLimits(
        1024,
        1 << 20,
        10_000,
        new HttpLimits.Concurrency(100, IN_FLIGHT_MAX, 64 << 20),
        new HttpLimits.Timeouts(
            Duration.ofSeconds(5), Duration.ofSeconds(60), idleConnection, stalledClient));
  }

  private static TestServers servers() {
    return new TestServers(limits(Duration.ofMinutes(5), Duration.ofMillis(400)));
  }

  /** The timeouts are longer than the test, so only a full port can close these connections. */
  @Test
  void aPortThatIsFullOfSilentConnectionsSaysSoAndStillAnswers() throws IOException {
    List<RawConnection> silent = new ArrayList<>();
    try (var log = new CapturedLog(ShortageWarning.class.getName());
        var servers = new TestServers(limits(Duration.ofHours(1), Duration.ofHours(1)))) {
      for (int i = 0; i < 200; i++) {
        silent.add(servers.connect());
      }
      assertEquals(404, servers.client("GET /kv/default/a").status());
      assertEquals(1, log.with("is full with").size(), log.lines()::toString);
    } finally {
      for (RawConnection connection : silent) {
        connection.close();
      }
    }
  }

  /** Uses up the limit of requests in flight, and waits until all these clients are given up. */
  private static void stall(TestServers servers, String half) throws IOException {
    List<RawConnection> stalled = new ArrayList<>();
    for (int i = 0; i < IN_FLIGHT_MAX; i++) {
      stalled.add(servers.connect());
      stalled.getLast().send(RawConnection.latin1(half));
    }
    String all = "kvorum_http_stalled_requests_total " + IN_FLIGHT_MAX + ".0";
    long deadline = System.nanoTime() + 20_000_000_000L;
    while (!servers.admin("GET /metrics").text().contains(all)) {
      assertTrue(System.nanoTime() - deadline < 0, "they have not been given up");
    }
    assertEquals(404, servers.client("GET /kv/default/none").status());
    for (RawConnection each : stalled) {
      each.close();
    }
  }

  @Test
  void requestLinesWithoutTheirEndKeepNobodyOutForLong() throws IOException {
    try (var servers = servers()) {
      stall(servers, "PUT /kv/default/a HTTP/1.1");
    }
  }

  @Test
  void headersOfOldClientsWithoutTheirEndKeepNobodyOutForLong() throws IOException {
    try (var servers = servers()) {
      stall(servers, "PUT /kv/default/a HTTP/1.0\r\nHost: a\r\n");
    }
  }

  @Test
  void bodiesThatDontComeAfterTheirAnswerKeepNobodyOutForLong() throws IOException {
    try (var servers = servers()) {
      stall(servers, "GET /kv/default/a HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\n");
    }
  }

  @Test
  void requestLinesWithoutHeadersKeepNobodyOutForLong() throws IOException {
    try (var servers = servers()) {
      stall(servers, "PUT /kv/default/a HTTP/1.1\r\n");
      assertTrue(servers.store.rows.isEmpty());
    }
  }

  @Test
  void headersWithoutTheirBodyKeepNobodyOutForLong() throws IOException {
    try (var servers = servers()) {
      stall(servers, "PUT /kv/default/a HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nv");
      assertTrue(servers.store.rows.isEmpty());
    }
  }

  @Test
  void chunksWithoutTheirEndKeepNobodyOutForLong() throws IOException {
    try (var servers = servers()) {
      stall(
          servers,
          "PUT /kv/default/a HTTP/1.1\r\n"
              + "Host: a\r\n"
              + "Transfer-Encoding: chunked\r\n\r\n"
              + "1\r\n"
              + "v\r\n"
              + "0\r\n");
      assertTrue(servers.store.rows.isEmpty());
    }
  }

  @Test
  void answersThatNobodyReadsKeepNobodyOutForLong() throws IOException {
    try (var servers = servers()) {
      byte[] large = new byte[LARGE_BYTES];
      servers.store.rows.put(RawConnection.latin1("a"), new FakeStore.Row(large, 1));
      stall(servers, "GET /kv/default/a HTTP/1.1\r\nHost: a\r\n\r\n");
    }
  }

  /** The client needs far longer than the limit for a third of the socket's buffer. */
  @Test
  void aClientThatReadsSlowlyButSteadilyGetsItsWholeAnswer() throws Exception {
    Duration limit = Duration.ofSeconds(4);
    int lineBytes = 8 << 10;
    int linesWithinLimit = 5 * ClientStallTimer.ENOUGH_BYTES / 2 / lineBytes;
    String line = "x".repeat(lineBytes - 2);
    try (var servers = new TestServers(limits(Duration.ofMinutes(5), limit));
        var client = servers.connect()) {
      byte[] large = RawConnection.latin1((line + "\r\n").repeat(LARGE_BYTES / lineBytes));
      servers.store.rows.put(RawConnection.latin1("a"), new FakeStore.Row(large, 1));
      client.send(RawConnection.latin1("GET /kv/default/a HTTP/1.1\r\nHost: a\r\n\r\n"));
      while (!client.line().isEmpty()) {}

      long began = System.nanoTime();
      for (int i = 0; i < LARGE_BYTES / lineBytes; i++) {
        long due = began + limit.toNanos() * Math.min(i, 2 * linesWithinLimit) / linesWithinLimit;
        TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
        assertEquals(line, client.line());
      }
    }
  }

  @Test
  void aRequestThatWaitsInTheStoreIsNotGivenUp() throws Exception {
    var entered = new CountDownLatch(1);
    var release = new CountDownLatch(1);
    try (var servers = servers();
        var executor = Executors.newVirtualThreadPerTaskExecutor()) {
      servers.store.writes = Optional.of(() -> FakeStore.awaited(entered, release));
      Future<Response> held = executor.submit(() -> servers.client("PUT /kv/default/a", "v"));
      entered.await();
      awaitEndOfStalled(servers); // which connected later
      release.countDown();
      assertEquals(201, held.get().status());
    }
  }

  /** Proxies keep idle connections for up to an hour. */
  @Test
  void aConnectionWithoutARequestIsKeptWhileStalledOnesEnd() throws IOException {
    HttpLimits.Timeouts standard = HttpLimits.DEFAULT.timeouts();
    assertEquals(Duration.ofMinutes(65), standard.idleConnection());
    try (var servers = new TestServers(limits(standard.idleConnection(), Duration.ofMillis(400)));
        var idle = servers.connect();
        var untouched = servers.connect()) {
      assertEquals(404, idle.exchange("GET /kv/default/a HTTP/1.1", new byte[0]).status());
      idle.send(RawConnection.latin1("\r\n")); // as some clients do after a body
      for (int i = 0; i < 3; i++) {
        awaitEndOfStalled(servers);
      }
      assertEquals(404, idle.exchange("GET /kv/default/a HTTP/1.1", new byte[0]).status());
      assertEquals(404, untouched.exchange("GET /kv/default/a HTTP/1.1", new byte[0]).status());
    }
  }

  private static void awaitEndOfStalled(TestServers servers) throws IOException {
    try (var stalled = servers.connect()) {
      stalled.send(RawConnection.latin1("GET /kv/default/a HTTP/1.1\r\n"));
      assertTrue(stalled.atEnd());
    }
  }

  @Test
  void aConnectionWithoutARequestEndsAtLast() throws IOException {
    try (var servers = new TestServers(limits(Duration.ofSeconds(2), Duration.ofMillis(800)));
        var silent = servers.connect();
        var answered = servers.connect()) {
      assertEquals(404, answered.exchange("GET /kv/default/a HTTP/1.1", new byte[9]).status());
      assertTrue(answered.atEnd());
      assertTrue(silent.atEnd());
      assertTrue(servers.admin("GET /metrics").text().contains("stalled_requests_total 0.0"));
    }
  }

  @Test
  void nobodyIsGivenUpBetweenTwoWaits() {
    var now = new AtomicLong();
    var wait = new ClientStallTimer(now::get, () -> LIMITS);
    for (int piece = 0; piece < 5; piece++) {
      wait.begin();
      now.addAndGet(7);
      assertFalse(wait.giveUp());
      wait.end(ClientStallTimer.ENOUGH_BYTES);
      now.addAndGet(100);
      assertFalse(wait.giveUp(), "the store has it now");
    }
    wait.begin();
    now.addAndGet(8);
    assertTrue(wait.giveUp());
    assertFalse(wait.giveUp(), "once");
    assertThrows(CloseConnectionException.class, () -> wait.end(1));
  }

  /** Otherwise sixteen values that arrive byte by byte block all others. */
  @Test
  void byteByByteIsTooSlowWithinOneRequest() {
    var now = new AtomicLong();
    var wait = new ClientStallTimer(now::get, () -> LIMITS);
    for (int request = 0; request < 5; request++) {
      wait.reset();
      for (int sent = 0; sent < 7; sent++) {
        wait.begin();
        now.addAndGet(1);
        assertFalse(wait.giveUp());
        wait.end(1);
      }
    }
    wait.begin();
    now.addAndGet(1);
    assertTrue(wait.giveUp());
  }

  @Test
  void aLongIdleClientMaySendARequestInPieces() {
    var now = new AtomicLong();
    var wait = new ClientStallTimer(now::get, () -> LIMITS);
    for (int request = 0; request < 5; request++) {
      wait.beginIdle();
      now.addAndGet(99);
      assertFalse(wait.giveUp());
      wait.end(1);
      wait.begin();
      now.addAndGet(7);
      assertFalse(wait.giveUp(), "the time before the request doesn't count");
      wait.end(1);
    }
    wait.beginIdle();
    now.addAndGet(100);
    assertTrue(wait.giveUp());
  }
}
