package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.kvorum.kvnode.access.Principal;
import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The keyspace {@code other} fills something, with the heap budget of the smallest pod. */
@Timeout(120)
class FairSharesTest {

  private static final Tenant NOISY = new Tenant(Principal.ANONYMOUS.name(), "other");
  private static final String ATOMIC_GET =
      "POST /kv/other?atomic=true HTTP/1.1\r\nHost: localhost\r\nContent-Length: 22\r\n\r\n{\"op\":\"get\",\"key\":\"a\"}";
  private static final String GET = "GET /kv/other/a HTTP/1.1\r\nHost: localhost\r\n\r\n";

  private final HeapBudget heap = HeapBudget.ofHeap(52 << 20);
  private final TestServers servers =
      new TestServers(
          HttpOptions.onAnyPort()
              .with(heap)
              .with(
                  new HttpLimits(
                      1 << 10,
                      1 << 20,
                      10_000,
                      new HttpLimits.Concurrency(40, 32, 3 << 20),
                      HttpLimits.Timeouts.DEFAULT)));
  private final List<RawConnection> open = new ArrayList<>();
  private final CountDownLatch release = new CountDownLatch(1);

  @AfterEach
  void allIsGivenBack() throws IOException {
    release.countDown();
    for (RawConnection connection : open) {
      connection.close();
    }
    assertEquals(0, servers.servers.drain(Duration.ofSeconds(30)).cutOff());
    assertEquals(Map.of(), heap.holdings());
  }

  @Test
  void atomicGetsThatWaitHoldNoMemoryAndLeavePlacesForAnotherKeyspace() throws Exception {
    answerReadsWith(1);
    var entered = new CountDownLatch(1);
    servers.store.writes = Optional.of(() -> FakeStore.awaited(entered, release));
    for (int i = 0; i < 32; i++) {
      send(ATOMIC_GET);
    }
    entered.await();
    // The first quarter of the requests counts for nobody.
    while (!Map.of("connections", 32L, "requests", 24L).equals(heap.holdings().get(NOISY))) {
      Thread.sleep(1);
    }
    assertEquals(0, heap.account(HeapShare.REQUESTS).usedBytes());

    assertEquals(503, servers.client("GET /kv/other/a").status());
    assertEquals(200, servers.client("GET /kv/default/a").status());
    assertEquals(200, servers.client("GET /health/live").status());
  }

  @Test
  void anUnreadAnswerIsTakenBackOnlyForAnotherTenant() throws IOException {
    answerReadsWith(16 << 20); // more than the buffers of the sockets
    heap.requestOverdraft().release(32 << 20);
    assertEquals("HTTP/1.1 200 OK", send(GET).line());
    answerReadsWith(1 << 20);
    assertEquals(503, servers.client("GET /kv/other/a").status());
    assertEquals(200, servers.client("GET /kv/default/a").status());
  }

  @Test
  void anotherTenantKeepsItsConnectionWhenAllAreTaken() throws IOException {
    for (int i = 0; i <= 40; i++) {
      assertEquals(i == 40, send(GET).read().closes());
    }
    assertFalse(servers.client("GET /kv/default/a").closes());
  }

  private void answerReadsWith(int bytes) {
    servers.store.rows.put(RawConnection.latin1("a"), new FakeStore.Row(new byte[bytes], 1));
    servers.store.reads = Optional.empty();
    Outcome.OfRead found =
        servers.store.read("default", RawConnection.latin1("a"), Consistency.LINEARIZABLE, 0);
    servers.store.reads = Optional.of(() -> found);
  }

  private RawConnection send(String request) throws IOException {
    open.add(servers.connect());
    open.getLast().send(RawConnection.latin1(request));
    return open.getLast();
  }
}
