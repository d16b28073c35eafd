package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.admission.ValueMemory;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

/** Values that clients send without knowing their length. */
class ChunkedBodiesTest {

  private static final String CHUNKED = "Host: a\r\nTransfer-Encoding: chunked\r\n";
  private static final int VALUE_BYTES_MAX = HttpLimits.DEFAULT.valueBytesMax();

  private static byte[] chunks(byte[] value, int size) {
    var body = new ByteArrayOutputStream();
    for (int from = 0; from < value.length; from += size) {
      int length = Math.min(size, value.length - from);
      body.writeBytes(RawConnection.latin1(Integer.toHexString(length) + "\r\n"));
      body.write(value, from, length);
      body.writeBytes(RawConnection.latin1("\r\n"));
    }
    body.writeBytes(RawConnection.latin1("0\r\n\r\n"));
    return body.toByteArray();
  }

  private static Response put(RawConnection connection, String key, byte[] value, int size)
      throws IOException {
    connection.send(
        RawConnection.latin1("PUT /kv/default/" + key + " HTTP/1.1\r\n" + CHUNKED + "\r\n"),
        chunks(value, size));
    return connection.read();
  }

  @Test
  void valuesOfEverySizeAreTakenUpToTheLimit() throws IOException {
    int small = ValueMemory.SMALL_BYTES_MAX;
    try (var servers = new TestServers();
        var connection = servers.connect()) {
      for (int length :
          new int[] {
            0, 1, small - 1, small, small + 1, 70_000, VALUE_BYTES_MAX - 1, VALUE_BYTES_MAX
          }) {
        byte[] value = new byte[length];
        new Random(length).nextBytes(value);
        assertEquals(201, put(connection, "k" + length, value, 5_000).status(), "" + length);
        assertArrayEquals(
            value, servers.store.rows.get(RawConnection.latin1("k" + length)).value());
      }
      Response refused = put(connection, "large", new byte[VALUE_BYTES_MAX + 1], 5_000);
      assertEquals(413, refused.status());
      assertEquals(413, put(connection, "large", new byte[4 * VALUE_BYTES_MAX], 1 << 20).status());
      assertEquals(201, put(connection, "next", new byte[1], 1).status(), "goes on");
    }
  }

  @Test
  void aBodyThatIsCutOffNeverBecomesAValue() throws IOException {
    byte[] body = chunks(new byte[] {'a', 'b', 'c', 'd'}, 2);
    try (var servers = new TestServers()) {
      for (int length = 0; length < body.length; length++) {
        try (var connection = servers.connect()) {
          connection.send(
              RawConnection.latin1("PUT /kv/default/a HTTP/1.1\r\n" + CHUNKED + "\r\n"),
              Arrays.copyOf(body, length));
          connection.endOutput();
          assertTrue(connection.atEnd());
        }
      }
      assertTrue(servers.store.rows.isEmpty());
    }
  }

  @Test
  void nothingIsSentInVainWhereTheClientWaits() throws IOException {
    String expects = CHUNKED + "Expect: 100-continue\r\n\r\n";
    try (var servers = new TestServers();
        var taken = servers.connect();
        var refused = servers.connect()) {
      taken.send(RawConnection.latin1("PUT /kv/default/a HTTP/1.1\r\n" + expects));
      assertEquals(100, taken.read().status());
      taken.send(chunks(new byte[9], 4));
      assertEquals(201, taken.read().status());
      taken.send(RawConnection.latin1("PUT /kv/default/a HTTP/1.1\r\n" + expects));
      assertEquals(100, taken.read().status());
      taken.send(chunks(new byte[VALUE_BYTES_MAX + 1], 4_000));
      assertEquals(413, taken.read().status(), "read to its end before");
      refused.send(RawConnection.latin1("PUT /kv/default/a?timeout=x HTTP/1.1\r\n" + expects));
      Response answer = refused.read();
      assertEquals(400, answer.status());
      assertTrue(answer.closes());
    }
  }

  /** RFC 9112 §7: names of codings are case-insensitive. */
  @Test
  void theCodingMayBeWrittenInAnyCase() throws IOException {
    try (var servers = new TestServers();
        var connection = servers.connect()) {
      for (String coding : new String[] {"Chunked", "CHUNKED", "\tchunked ", "chunked"}) {
        connection.send(
            RawConnection.latin1(
                "PUT /kv/default/a HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: "
                    + coding
                    + "\r\n\r\n"),
            chunks(RawConnection.latin1("by " + coding), 3));
        assertEquals(2, connection.read().status() / 100, coding);
        assertEquals("by " + coding, servers.client("GET /kv/default/a").text());
      }
    }
  }

  /** The rest of the body is skipped as long as it arrives. */
  @Test
  void oneThatIsTooLargeKeepsNoMemoryFromOthers() throws IOException {
    var little = new HttpLimits.Concurrency(100, 100, 1 << 16);
    try (var servers =
            new TestServers(
                new HttpLimits(1 << 10, 1 << 16, 10_000, little, HttpLimits.Timeouts.DEFAULT));
        var tooLarge = servers.connect();
        var other = servers.connect()) {
      tooLarge.send(
          RawConnection.latin1("PUT /kv/default/a HTTP/1.1\r\n" + CHUNKED + "\r\n"),
          RawConnection.latin1(Integer.toHexString(HttpLimits.BATCH_BYTES_MAX) + "\r\n"),
          new byte[HttpLimits.BATCH_BYTES_MAX - 1]);
      long deadline = System.nanoTime() + 20_000_000_000L;
      while (put(other, "b", new byte[60_000], 9_000).status() == 503) {
        assertTrue(System.nanoTime() - deadline < 0, "the memory isn't given back");
      }
    }
  }

  @Test
  void largeOnesWaitForMemoryAndSmallOnesDoNot() throws Exception {
    var little = new HttpLimits.Concurrency(100, 100, 1 << 20);
    var entered = new CountDownLatch(1);
    var release = new CountDownLatch(1);
    try (var servers =
            new TestServers(
                new HttpLimits(1 << 10, 1 << 20, 10_000, little, HttpLimits.Timeouts.DEFAULT));
        var first = servers.connect();
        var second = servers.connect();
        var executor = Executors.newVirtualThreadPerTaskExecutor()) {
      servers.store.writes =
          Optional.of(
              () -> {
                FakeStore.awaited(entered, release);
                return new Outcome.Created(1);
              });
      var held = executor.submit(() -> put(first, "a", new byte[1 << 20], 9_000));
      entered.await();
      assertEquals(503, put(second, "b?timeout=1ms", new byte[60_000], 9_000).status());
      var small = executor.submit(() -> put(second, "c?timeout=1ms", new byte[100], 9));
      release.countDown();
      assertEquals(201, held.get().status());
      assertEquals(201, small.get().status());
      for (int i = 0; i < 3; i++) { // all memory was released
        assertEquals(201, put(second, "d" + i, new byte[1 << 20], 9_000).status());
      }
    }
  }

  @Test
  void theAdminPortTakesThem() throws IOException {
    try (var servers = new TestServers();
        var connection = new RawConnection(servers.servers.adminPort())) {
      connection.send(
          RawConnection.latin1("POST /admin/shards/1/leader HTTP/1.1\r\n" + CHUNKED + "\r\n"),
          chunks(RawConnection.latin1("{\"node\":\"9\"}"), 5));
      assertEquals(202, connection.read().status());
      assertEquals(Optional.of(9L), servers.node.askedToNode);
    }
  }

  @Test
  void aDeletionMayHaveABody() throws IOException {
    try (var servers = new TestServers();
        var connection = servers.connect()) {
      for (byte[] body : new byte[][] {chunks(new byte[9], 4), new byte[0]}) {
        assertEquals(201, put(connection, "a", new byte[1], 1).status());
        if (body.length > 0) {
          connection.send(
              RawConnection.latin1("DELETE /kv/default/a HTTP/1.1\r\n" + CHUNKED + "\r\n"), body);
          assertEquals(204, connection.read().status());
        } else {
          assertEquals(
              204, connection.exchange("DELETE /kv/default/a HTTP/1.1", new byte[9]).status());
        }
      }
    }
  }
}
