package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.Await;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

/** Large values are refused before they fill the heap; small ones are still served. */
class LargeValuesTest {

  /** Larger than the sockets' buffers. */
  private static final int HUGE_BYTES = 16 << 20;

  private static final String LARGE = "v".repeat(60_000);

  /** Memory for one large value, or for a single huge one. */
  private static final HttpLimits LITTLE =
      new HttpLimits(
          1 << 10,
          1 << 20,
          10_000,
          new HttpLimits.Concurrency(100, 100, 100_000),
          HttpLimits.Timeouts.DEFAULT);

  @Test
  void bodiesAreRefusedWhileOthersTakeTheMemory() throws Exception {
    var entered = new CountDownLatch(1);
    var release = new CountDownLatch(1);
    try (var servers = new TestServers(LITTLE);
        var executor = Executors.newVirtualThreadPerTaskExecutor()) {
      servers.store.writes =
          Optional.of(
              () -> {
                entered.countDown();
                Await.opened(release);
                return new Outcome.Created(1);
              });
      var held = executor.submit(() -> servers.client("PUT /kv/default/a", LARGE));
      entered.await();
      assertBusy(servers.client("PUT /kv/default/b?timeout=1ms", LARGE));
      var next = executor.submit(() -> servers.client("PUT /kv/default/b", LARGE));
      var small = executor.submit(() -> servers.client("PUT /kv/default/c", "v"));
      release.countDown();
      assertEquals(201, held.get().status());
      assertEquals(201, next.get().status());
      assertEquals(201, small.get().status());
    }
  }

  @Test
  void valuesAreRefusedWhileASlowClientHasTheMemory() throws Exception {
    try (var servers = new TestServers(LITTLE)) {
      put(servers, "huge", HUGE_BYTES);
      put(servers, "large", LARGE.length());
      put(servers, "small", 1);
      try (RawConnection slow = slow(servers, "GET /kv/default/huge")) {
        assertBusy(servers.client("GET /kv/default/large"));
        assertEquals(200, servers.client("GET /kv/default/small").status());
        assertEquals(200, servers.client("GET /kv/default?prefix=large").status());
        slow.reset();
      }
      awaitRoom(servers, "GET /kv/default/large");
    }
  }

  @Test
  void pagesAreRefusedWhileASlowClientHasTheMemory() throws Exception {
    try (var servers = new TestServers(LITTLE)) {
      put(servers, "huge", HUGE_BYTES);
      put(servers, "large", LARGE.length());
      put(servers, "small", 1);
      try (RawConnection slow = slow(servers, "GET /kv/default?prefix=huge")) {
        assertBusy(servers.client("GET /kv/default?prefix=large"));
        assertEquals(200, servers.client("GET /kv/default?prefix=small").status());
        assertEquals(200, servers.client("GET /kv/default/large").status());
        slow.reset();
      }
      awaitRoom(servers, "GET /kv/default?prefix=large");
    }
  }

  /** The client has the complete response, but never sends the body of its request. */
  @Test
  void aBodyThatDoesNotComeKeepsNoMemoryFromOthers() throws Exception {
    try (var servers = new TestServers(LITTLE);
        var withoutBody = servers.connect()) {
      put(servers, "large", LARGE.length());
      withoutBody.send(
          RawConnection.latin1(
              "GET /kv/default/large HTTP/1.1\r\nHost: a\r\n"
                  + "Connection: close\r\nContent-Length: 9\r\n\r\n"));
      assertEquals(200, withoutBody.read().status());
      awaitRoom(servers, "GET /kv/default/large");
    }
  }

  /** A client that reads only the beginning of the response. */
  private static RawConnection slow(TestServers servers, String head) throws IOException {
    RawConnection connection = servers.connect();
    connection.send(RawConnection.latin1(head + " HTTP/1.1\r\nHost: a\r\n\r\n"));
    assertEquals("HTTP/1.1 200 OK", connection.line());
    return connection;
  }

  private static void awaitRoom(TestServers servers, String head) throws IOException {
    long deadline = System.nanoTime() + 20_000_000_000L;
    while (servers.client(head).status() != 200) {
      assertTrue(System.nanoTime() - deadline < 0, "the memory isn't given back");
    }
  }

  private static void assertBusy(Response response) {
    assertEquals(503, response.status());
    assertEquals("1", response.header("retry-after"));
    assertTrue(response.text().contains("urn:kvorum:problem:busy"), response::text);
  }

  private static void put(TestServers servers, String key, int bytes) {
    servers.store.rows.put(RawConnection.latin1(key), new FakeStore.Row(new byte[bytes], 1));
  }
}
