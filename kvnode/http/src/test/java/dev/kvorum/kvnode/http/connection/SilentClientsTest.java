package dev.kvorum.kvnode.http.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.http.FakeStore;
import dev.kvorum.kvnode.http.RawConnection;
import dev.kvorum.kvnode.http.TestServers;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Clients that neither read nor send fill the memory for requests, and another client of the same
 * tenant still gets its large requests served.
 */
@Timeout(600)
class SilentClientsTest {
  private static final int MIB = 1 << 20;
  private static final int SILENT_CLIENTS = 12;

  /** So many values of 1 MiB are more than a socket buffers, and so is the key {@code huge}. */
  private static final int VALUES = 7;

  /** Room for one value in each phase of requests. */
  private static final int LARGE_BYTES_MAX = 3 * MIB / 2;

  private static final String GET_LINE = "{\"op\":\"get\",\"key\":\"0\"}\n";

  private final HeapBudget heap = new HeapBudget(100 * MIB);

  private enum Kind {
    GET("GET /kv/default/huge", "", 1),
    SCAN("GET /kv/default?prefix=huge", "", 1),
    ATOMIC_GET("POST /kv/default?atomic=true", GET_LINE, VALUES),
    BATCH_OF_GETS("POST /kv/default", GET_LINE.repeat(VALUES), 1),
    PUT("PUT /kv/default/new", "v".repeat(MIB), 1);

    final String head;
    final String body;
    final int repeats;

    Kind(String head, String body, int repeats) {
      this.head = head;
      this.body = body;
      this.repeats = repeats;
    }

    /** A put ends in the middle of its body. */
    byte[] ofSilentClient() {
      String request =
          "%s HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n%s"
              .formatted(head, body.length(), this == PUT ? "vvv" : body);
      return RawConnection.latin1(request.repeat(repeats));
    }

    boolean isServed(TestServers servers) throws IOException {
      RawConnection.Response response = servers.client(head, body);
      return response.status() < 300 && !response.text().contains("problem:busy");
    }
  }

  @ParameterizedTest
  @EnumSource
  void aLargeRequestIsServedBesideSilentClientsOfItsOwnTenant(Kind kind) throws IOException {
    List<RawConnection> silent = new ArrayList<>();
    try (var servers = servers()) {
      for (int i = 0; i < SILENT_CLIENTS; i++) {
        silent.add(servers.connect());
        silent.getLast().send(kind.ofSilentClient());
      }

      // A request may be served before the silent clients have filled the memory.
      long deadline = System.nanoTime() + Duration.ofSeconds(20).toNanos();
      while (!kind.isServed(servers) || openConnections(servers) >= SILENT_CLIENTS) {
        assertTrue(System.nanoTime() - deadline < 0, "no silent client has made room");
      }
      for (RawConnection each : silent) {
        each.close();
      }
    }
  }

  /** The node waits for over a second at a time until Linux lets it write to this reader again. */
  @Test
  void aSteadyReaderIsNotCutOffForItsOwnTenant() throws Exception {
    try (var servers = servers();
        var reader = servers.connect();
        var threads = Executors.newCachedThreadPool()) {
      reader.send(RawConnection.latin1("GET /kv/default/huge HTTP/1.1\r\nHost: a\r\n\r\n"));
      while (!reader.line().isEmpty()) {
        // These are the headers.
      }
      Future<Integer> read = threads.submit(() -> readSteadily(reader));
      while (!read.isDone()) {
        var _ = Kind.GET.isServed(servers);
        LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
      }

      assertEquals(VALUES * MIB, read.get());
    }
  }

  /** Reads the first 3 MiB at 1 MB/s. By then the socket has room for the rest. */
  private static int readSteadily(RawConnection reader) throws IOException {
    long began = System.nanoTime();
    int bytes = 0;
    while (bytes < 3 * MIB) {
      bytes += reader.exactly(16 << 10).length;
      LockSupport.parkNanos(began + 1_000L * bytes - System.nanoTime());
    }
    return bytes + reader.exactly(VALUES * MIB - bytes).length;
  }

  private static double openConnections(TestServers servers) throws IOException {
    return servers
        .admin("GET /metrics")
        .text()
        .lines()
        .filter(line -> line.startsWith("kvorum_http_connections") && line.contains("\"client\""))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .findFirst()
        .orElseThrow();
  }

  private TestServers servers() {
    var limits =
        new HttpLimits(
            1024,
            MIB,
            10_000,
            new HttpLimits.Concurrency(100, 100, LARGE_BYTES_MAX),
            new HttpLimits.Timeouts(
                Duration.ofSeconds(60),
                Duration.ofSeconds(60),
                Duration.ofHours(1),
                Duration.ofHours(1)));
    var servers = new TestServers(HttpOptions.onAnyPort().with(limits).with(heap));
    servers.store.rows.put(RawConnection.latin1("0"), row(MIB));
    servers.store.rows.put(RawConnection.latin1("huge"), row(VALUES * MIB));
    return servers;
  }

  private static FakeStore.Row row(int bytes) {
    return new FakeStore.Row(RawConnection.latin1("v".repeat(bytes)), 1);
  }
}
