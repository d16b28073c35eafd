package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.TopInfo;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** HTTP with the heap budget of the smallest pod. */
class HeapSharesTest {
  private static final int IN_FLIGHT_MAX = 4;
  private static final String VALUE = "v".repeat(1 << 20);

  private final HeapBudget heap = HeapBudget.ofHeap(52 << 20);
  private final TestServers servers =
      new TestServers(HttpOptions.onAnyPort().with(heap).with(limits()));
  private final List<RawConnection> open = new ArrayList<>();

  private HttpLimits limits() {
    var usual = HttpLimits.Concurrency.of(heap);
    var few =
        new HttpLimits.Concurrency(usual.connectionsMax(), IN_FLIGHT_MAX, usual.largeBytesMax());
    return new HttpLimits(1 << 10, 1 << 20, 10_000, few, HttpLimits.Timeouts.DEFAULT);
  }

  @AfterEach
  void allMemoryIsGivenBack() throws IOException {
    for (RawConnection connection : open) {
      connection.close();
    }
    assertEquals(0, servers.servers.drain(Duration.ofSeconds(30)).cutOff());
    assertEquals(0, heap.account(HeapShare.REQUESTS).usedBytes());
  }

  @Test
  void theLargestRequestsWorkAlone() throws IOException {
    RawConnection client = connect();
    assertEquals(
        201, client.exchange("PUT /kv/default/a HTTP/1.1", RawConnection.latin1(VALUE)).status());
    assertEquals(VALUE, ask(client, "GET /kv/default/a").text());
    assertTrue(ask(client, "GET /kv/default").text().contains(VALUE));
    Response batch =
        client.exchange("POST /kv/default HTTP/1.1", RawConnection.latin1(largestBatch()));
    assertTrue(batch.text().endsWith("{\"lines\":65536,\"failed\":0}\n"));
  }

  @Test
  void atTheEndOfTheShareForRequestsSmallOnesGoOn() throws IOException {
    HeapAccount account = heap.account(HeapShare.REQUESTS);
    account.add(account.limitBytes());
    assertRefused("request-memory", servers.client("POST /kv/default?timeout=1ms", largestBatch()));
    assertOthersGoOn();
    account.release(account.limitBytes());
  }

  @Test
  void atTheEndOfTheShareForConnectionsAllButAFewServeOneRequest() throws IOException {
    RawConnection lasting = connect();
    assertFalse(ask(lasting, "GET /kv/default/a").closes());
    HeapAccount account = heap.account(HeapShare.CONNECTIONS);
    account.add(account.limitBytes());
    for (int i = 0; i < 6; i++) {
      assertFalse(ask(connect(), "GET /kv/default/a").closes(), "a tenant with few has a reserve");
    }
    assertOthersGoOn();
    assertTrue(servers.client("GET /kv/default/a").closes());
    for (int i = 0; i < 4; i++) {
      assertTrue(openWatch().contains("200"), "and another one for watches");
    }
    assertRefused("connections", servers.client("GET /watch/default"));
    String cookies = "GET /kv/default/a\r\nCookie: " + "c".repeat(6000);
    assertEquals(404, servers.client(cookies).status());
    assertRefused("connections", lasting.exchange(TestServers.versioned(cookies), new byte[0]));
    account.release(account.limitBytes());
    assertFalse(servers.client("GET /kv/default/a").closes());
    assertEquals(
        List.of(Map.of("connections", 1L)),
        AdminJson.read(Json.parse(servers.admin("GET /admin/top").body()), TopInfo.class)
            .users()
            .stream()
            .filter(row -> row.name().equals("(unknown)"))
            .map(TopInfo.Row::refusalsByLimit)
            .toList(),
        "kv top shows the connection whose user was not known yet");
  }

  @Test
  void watchesLeaveRoomForOtherRequests() throws IOException {
    String status;
    do {
      status = openWatch();
    } while (status.contains("200") && open.size() < 1000);
    assertTrue(status.contains("503") && open.size() > 300, status + " for watch " + open.size());
    assertTrue(servers.client("GET /watch/default").closes(), "a refused watch keeps no place");
    assertOthersGoOn();
    assertFalse(servers.client("GET /kv/default/a").closes());
  }

  @Test
  void idleClientsLeaveSomeOfTheCommonPart() {
    for (HeapShare share : List.of(HeapShare.CONNECTIONS, HeapShare.WATCHES)) {
      assertTrue(heap.account(share).tryReserve(heap.account(share).freeBytes()));
    }
    HeapAccount other = heap.account(HeapShare.MEMORY_ENGINE);
    assertTrue(other.freeBytes() > other.guaranteedBytes() + (1 << 20));
  }

  /** Returns the status line. */
  private String openWatch() throws IOException {
    servers.store.changes =
        _ -> new ChangesResult.Page(HashRange.ALL, 1, List.of(), ShardScan.Rest.NOTHING);
    RawConnection watch = connect();
    watch.send(RawConnection.latin1("GET /watch/default HTTP/1.1\r\nHost: localhost\r\n\r\n"));
    return watch.line();
  }

  private static String largestBatch() {
    String put = "{\"key\":\"b\",\"value\":\"" + "v".repeat(105) + "\"}\n";
    return "{\"op\":\"get\",\"key\":\"a\"}\n" + put.repeat(HttpLimits.BATCH_LINES_MAX - 1);
  }

  private void assertOthersGoOn() throws IOException {
    assertEquals(201, servers.client("PUT /kv/default/small", "v").status());
    assertEquals(200, servers.client("GET /kv/default?limit=1").status());
    assertEquals(204, servers.client("DELETE /kv/default/small").status());
    assertEquals(200, servers.admin("GET /metrics").status());
  }

  private static void assertRefused(String limit, Response response) {
    assertEquals(503, response.status());
    assertEquals("1", response.header("retry-after"));
    assertTrue(response.text().contains("\"limit\":\"" + limit + "\""), response::text);
  }

  private static Response ask(RawConnection client, String head) throws IOException {
    return client.exchange(head + " HTTP/1.1", new byte[0]);
  }

  private RawConnection connect() throws IOException {
    open.add(servers.connect());
    return open.getLast();
  }
}
