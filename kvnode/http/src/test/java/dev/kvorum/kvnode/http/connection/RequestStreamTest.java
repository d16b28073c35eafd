package dev.kvorum.kvnode.http.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.http.RawConnection;
import io.helidon.common.buffers.DataReader;
import io.helidon.http.HeaderNames;
import io.helidon.http.WritableHeaders;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http1.Http1Headers;
import io.helidon.webserver.http1.Http1Prologue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Helidon parses the same requests, however their bytes are split. */
class RequestStreamTest {

  private static final String PIPELINE =
      "PUT /1 HTTP/1.1\r\nHost: a\r\nContent-Length: 12\r\n\r\n HTTP/1.0\r\n."
          + "GET /2\u00e9?\u00ff HTTP/1.0\r\n\r\n"
          + "PUT /3 HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n"
          + "3;x\r\nabc\r\n0a\r\n0123456789\r\n0\r\nT: 1\r\n\r\n"
          + "\r\nGET /4\u00e9/ HTTP/1.1\r\nHost: b\r\n\r\n"
          + "PUT /5 HTTP/1.0\r\nX: 10\r\nhost:c\r\nContent-Length: 2\r\n\r\nde"
          + "GET /0 HTTP/1.1\r\nHost: d\r\n\r\n"
          + "GET HTTP://e:80?q=http://f/ HTTP/1.1\r\nHost: e\r\n\r\n"
          + "GET https://g/h:i/ HTTP/1.1\r\nHost: g\r\n\r\n"
          + "GET http:/j/k HTTP/1.1\r\nHost: l\r\n\r\n";

  private static final List<String> READ =
      List.of(
          "1.1 PUT /1 at a:  HTTP/1.0\r\n.",
          "1.0 GET /2%E9?%FF at 127.0.0.1: ",
          "1.1 PUT /3 at a: abc0123456789",
          "1.1 GET /4%E9/ at b: ",
          "1.0 PUT /5 at c: de",
          "1.1 GET /0 at d: ",
          "1.1 GET /?q=http://f/ at e: ",
          "1.1 GET /h:i/ at g: ",
          "1.1 GET http:/j/k at l: ");

  /** The offsets in the pipeline at which no request is in flight. */
  private static final Set<Integer> IDLE_AT = idleAt();

  private static Set<Integer> idleAt() {
    Set<Integer> idleAt = new HashSet<>(Set.of(0, PIPELINE.length()));
    for (String begin :
        new String[] {
          "GET /2",
          "PUT /3",
          "\r\nGET /4",
          "GET /4",
          "PUT /5",
          "GET /0",
          "GET HTTP",
          "GET https",
          "GET http:"
        }) {
      idleAt.add(PIPELINE.indexOf(begin));
    }
    return idleAt;
  }

  /** A client that checks whether the stream knows when the connection is idle. */
  private static final class Pieces implements RequestStream.Client {

    private final Queue<byte[]> pieces;
    private int sent;

    Pieces(Queue<byte[]> pieces) {
      this.pieces = pieces;
    }

    @Override
    public byte[] awaitRequest() {
      assertTrue(IDLE_AT.contains(sent), () -> "a request is under way at " + sent);
      return next();
    }

    @Override
    public byte[] awaitMore() {
      assertFalse(IDLE_AT.contains(sent), () -> "nothing is under way at " + sent);
      return next();
    }

    private byte[] next() {
      byte[] piece = pieces.poll();
      sent += piece == null ? 0 : piece.length;
      return piece;
    }
  }

  /** Parses all requests with Helidon's own classes, in the order of its connection. */
  private static List<String> read(Queue<byte[]> pieces) {
    return read(pieces, Integer.MAX_VALUE);
  }

  private static List<String> read(Queue<byte[]> pieces, int headPieceBytes) {
    var requests = new RequestStream(new Pieces(pieces), _ -> {}, headPieceBytes);
    DataReader reader = requests.reader();
    List<String> read = new ArrayList<>();
    while (true) {
      try {
        var prologue = new Http1Prologue(reader, 1000, false).readPrologue();
        WritableHeaders<?> headers = new Http1Headers(reader, 1000, true).readHeaders(prologue);
        BodyFraming bodyFraming = BodyFraming.of(headers, requests.http10());
        requests.headersEnd(bodyFraming);
        String body =
            switch (bodyFraming) {
              case BodyFraming.Length(long bytes) -> text(reader, (int) bytes);
              case BodyFraming.Chunks() -> chunks(reader);
            };
        read.add(
            (requests.http10() ? "1.0 " : "1.1 ")
                + prologue.method().text()
                + " "
                + prologue.uriPath().rawPath()
                + (prologue.hasQuery() ? "?" + prologue.query().rawValue() : "")
                + " at "
                + headers.get(HeaderNames.HOST).get().strip()
                + ": "
                + body);
      } catch (CloseConnectionException e) {
        return read;
      }
    }
  }

  private static String text(DataReader reader, int length) {
    return length == 0 ? "" : new String(reader.readBytes(length), StandardCharsets.ISO_8859_1);
  }

  private static String chunks(DataReader reader) {
    var body = new StringBuilder();
    while (true) {
      int length = Integer.parseInt(reader.readLine(), 16);
      body.append(text(reader, length));
      assertEquals("", reader.readLine());
      if (length == 0) {
        return body.toString();
      }
    }
  }

  private static Queue<byte[]> split(int... at) {
    byte[] all = RawConnection.latin1(PIPELINE);
    Queue<byte[]> pieces = new ArrayDeque<>();
    int from = 0;
    for (int to : at) {
      pieces.add(Arrays.copyOfRange(all, from, to));
      from = to;
    }
    pieces.add(Arrays.copyOfRange(all, from, all.length));
    return pieces;
  }

  @Test
  void everySplitIntoTwoPiecesGivesTheSame() {
    assertEquals(READ, read(split()));
    for (int at = 1; at < PIPELINE.length(); at++) {
      assertEquals(READ, read(split(at)), "split at " + at);
    }
  }

  @Test
  void everySizeOfThePiecesOfAHeadGivesTheSame() {
    for (int bytes = 1; bytes < 100; bytes++) {
      for (int at = 1; at < PIPELINE.length(); at++) {
        assertEquals(READ, read(split(at), bytes), bytes + " bytes, split at " + at);
      }
    }
  }

  @Test
  void helidonGetsOnlyTheBeginningOfManyRequestsThatArriveAtOnce() {
    byte[] all = RawConnection.latin1("GET /1 HTTP/1.1\r\nHost: a\r\n\r\n".repeat(280));
    var requests = new RequestStream(new Pieces(new ArrayDeque<>(List.of(all))), _ -> {});
    requests.reader().ensureAvailable();
    assertEquals(2 << 10, requests.reader().available());
  }

  @Test
  void manyPiecesGiveTheSame() {
    for (int seed = 0; seed < 2_000; seed++) {
      int longest = 1 + seed % 40;
      var random = new Random(seed);
      int[] at = new int[PIPELINE.length()];
      int pieces = 0;
      for (int next = 1; next < PIPELINE.length(); next += 1 + random.nextInt(longest)) {
        at[pieces++] = next;
      }
      assertEquals(READ, read(split(Arrays.copyOf(at, pieces))), "seed " + seed);
    }
  }
}
