package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.http.RawConnection.Response;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Malformed and smuggled requests are refused, and the server keeps serving. */
class BadInputTest {

  @AutoClose private static final TestServers SERVERS = new TestServers();

  @ParameterizedTest(name = "{0}")
  @MethodSource
  void isRefusedAndTheServerGoesOn(String what, int status, String bytes) throws IOException {
    try (var connection = SERVERS.connect()) {
      connection.send(RawConnection.latin1(bytes));
      Response response = connection.read();
      assertEquals(status, response.status(), response::text);
      assertEquals("application/problem+json", response.header("content-type"));
      assertTrue(response.text().contains("urn:kvorum:problem:"), response::text);
      assertTrue(response.closes(), "the connection's framing can't be trusted any more");
    }
    assertTrue(SERVERS.store.rows.isEmpty(), "nothing of it was carried out");
    assertEquals(404, SERVERS.client("GET /kv/default/a").status());
  }

  static Stream<Arguments> isRefusedAndTheServerGoesOn() {
    String put = "PUT /kv/default/a HTTP/1.1\r\nHost: x\r\n";
    return Stream.of(
        Arguments.of("no HTTP", 400, "hello\r\n\r\n"),
        Arguments.of("no path", 400, "GET HTTP/1.1\r\nHost: x\r\n\r\n"),
        Arguments.of("a bad method", 400, "G{T /kv/default/a HTTP/1.1\r\nHost: x\r\n\r\n"),
        Arguments.of("HTTP/2.7", 400, "GET /kv/default/a HTTP/2.7\r\nHost: x\r\n\r\n"),
        Arguments.of("a bare line feed", 400, "GET /kv/default/a HTTP/1.1\nHost: x\n\n"),
        Arguments.of("no host", 400, "GET /kv/default/a HTTP/1.1\r\n\r\n"),
        Arguments.of("two hosts", 400, "GET /kv/default/a HTTP/1.1\r\nHost: x\r\nHost: y\r\n\r\n"),
        Arguments.of(
            "a header without colon",
            400,
            "GET /kv/default/a HTTP/1.1\r\nHost: x\r\nnonsense\r\n\r\n"),
        Arguments.of(
            "a control character",
            400,
            "GET /kv/default/a HTTP/1.1\r\nHost: x\r\nA: \u0000b\r\n\r\n"),
        Arguments.of("a blank in a name", 400, "GET /kv/default/a HTTP/1.1\r\nHost : x\r\n\r\n"),
        Arguments.of(
            "large headers",
            400,
            "GET /kv/default/a HTTP/1.1\r\nHost: x\r\nA: " + "b".repeat(20_000) + "\r\n\r\n"),
        Arguments.of(
            "a long line",
            414,
            "GET /kv/default/" + "a".repeat(20_000) + " HTTP/1.1\r\nHost: x\r\n\r\n"),
        Arguments.of("a length that is no number", 400, put + "Content-Length: abc\r\n\r\n"),
        Arguments.of("a negative length", 400, put + "Content-Length: -1\r\n\r\n"),
        Arguments.of("two lengths", 400, put + "Content-Length: 1\r\nContent-Length: 2\r\n\r\nab"),
        Arguments.of(
            "length and chunks",
            400,
            put + "Content-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n"),
        Arguments.of("an unknown coding", 400, put + "Transfer-Encoding: gzip\r\n\r\n"),
        Arguments.of("two codings", 501, put + "Transfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n"),
        Arguments.of(
            "chunked twice", 400, put + "Transfer-Encoding: chunked, chunked\r\n\r\n0\r\n\r\n"),
        Arguments.of(
            "chunked in two lines",
            400,
            put + "Transfer-Encoding: chunked\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n"),
        Arguments.of("a coding that ends in a comma", 400, chunked(put, ",", "0\r\n\r\n")),
        Arguments.of("a coding with a parameter", 400, chunked(put, ";a=b", "0\r\n\r\n")),
        Arguments.of(
            "chunks of HTTP/1.0",
            400,
            chunked(put.replace("1.1", "1.0"), "", "1\r\na\r\n0\r\n\r\n")),
        Arguments.of("a bad chunk size", 400, chunked(put, "", "zz\r\nab\r\n0\r\n\r\n")),
        Arguments.of("a negative chunk size", 400, chunked(put, "", "-1\r\nab\r\n0\r\n\r\n")),
        Arguments.of("a chunk size in C", 400, chunked(put, "", "0x2\r\nab\r\n0\r\n\r\n")),
        Arguments.of("a line feed alone", 400, chunked(put, "", "2\nab\n0\n\n")),
        Arguments.of(
            "a deletion with a broken body",
            400,
            chunked("DELETE /kv/default/a HTTP/1.1\r\nHost: x\r\n", "", "zz\r\n")),
        Arguments.of("something between chunks", 400, chunked(put, "", "3\r\nabcXX0\r\n\r\n")),
        Arguments.of("a chunk that is too long", 400, chunked(put, "", "2\r\nabc\r\n0\r\n\r\n")),
        Arguments.of("a chunk that is too short", 400, chunked(put, "", "5\r\nabc\r\n0\r\n\r\n")),
        Arguments.of("a trailer without colon", 400, chunked(put, "", "1\r\na\r\n0\r\nb\r\n\r\n")),
        Arguments.of(
            "long extensions",
            400,
            chunked(put, "", "1;" + "b".repeat(5000) + "\r\na\r\n0\r\n\r\n")),
        Arguments.of("a huge chunk", 413, chunked(put, "", "7fffffff\r\nab")),
        Arguments.of("a chunk above any number", 413, chunked(put, "", "ffffffffffffffff\r\nab")),
        Arguments.of("a huge length", 413, put + "Content-Length: 99999999999\r\n\r\nab"),
        Arguments.of(
            "a compressed body",
            400,
            put + "Content-Encoding: gzip\r\nContent-Length: 1\r\n\r\na"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "/kv/default/a b HTTP/1.1 | Host: x                   | a blank in a path is %20",
        "/kv/default/a HTTP/2.0   | Host: x                   | the version HTTP/1.1",
        "/kv/default/a HTTP/1.1   | Content-Encoding: gzip    | without Content-Encoding",
        "/kv/default/a HTTP/1.1   | X: LONG                   | may have 16384 bytes"
      })
  void requestsThatHelidonRejectsGetAnExplanation(String target, String header, String said)
      throws IOException {
    try (var connection = SERVERS.connect()) {
      connection.send(
          RawConnection.latin1(
              ("PUT " + target + "\r\nHost: x\r\n" + header + "\r\nContent-Length: 1\r\n\r\na")
                  .replace("LONG", "x".repeat(17_000))));
      Response answer = connection.read();
      answer.assertSays(400, said);
    }
  }

  private static String chunked(String head, String codingEnd, String body) {
    return head + "Transfer-Encoding: chunked" + codingEnd + "\r\n\r\n" + body;
  }

  @Test
  void aBodyIsNeverReadAsTheNextRequest() throws IOException {
    String smuggled = "PUT /kv/default/smuggled HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\ns";
    for (String head :
        new String[] {
          "GET /nowhere HTTP/1.1\r\nHost: x\r\nConnection: close\r\n",
          "PUT /kv/default/a?timeout=bad HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\n",
          "POST /kv/default/a HTTP/1.1\r\nHost: x\r\nConnection: close\r\nExpect: 100-continue\r\n"
        }) {
      try (var connection = SERVERS.connect()) {
        connection.send(
            RawConnection.latin1(
                head + "Content-Length: " + smuggled.length() + "\r\n\r\n" + smuggled));
        Response refused = connection.read();
        assertTrue(refused.status() >= 400 && refused.closes(), refused::text);
        assertTrue(endsWithoutAnswer(connection), head);
      }
      assertTrue(SERVERS.store.rows.isEmpty(), head);
    }
  }

  /** A service that doesn't need the body responds before it has arrived. */
  @Test
  void bytesAfterAMalformedBodyAreNeverReadAsARequest() throws IOException {
    String smuggled = "PUT /kv/default/smuggled HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\ns";
    for (String broken : new String[] {"x\r\n", "1\r\nabc\r\n", "5\r\na\r\n0\r\n\r\n", "0\r\n\n"}) {
      for (String method : new String[] {"GET", "DELETE", "PUT", "POST"}) {
        try (var connection = SERVERS.connect()) {
          String head = method + " /kv/default/a HTTP/1.1\r\nHost: x\r\n";
          connection.send(RawConnection.latin1(chunked(head, "", broken + smuggled)));
          assertTrue(connection.read().status() >= 400, method);
          assertTrue(endsWithoutAnswer(connection), method + " " + broken);
        }
        assertTrue(SERVERS.store.rows.isEmpty(), method + " " + broken);
      }
    }
  }

  @Test
  void aRefusedBodyIsReadPastAndTheConnectionGoesOn() throws IOException {
    try (var connection = SERVERS.connect()) {
      assertEquals(
          400, connection.exchange("PUT /kv/default/a?x=1 HTTP/1.1", new byte[100_000]).status());
      assertEquals(404, connection.exchange("GET /kv/default/a HTTP/1.1", new byte[3]).status());
      assertEquals(404, connection.exchange("GET /nowhere HTTP/1.1", new byte[0]).status());
    }
  }

  @Test
  void pipelinedRequestsAreAnsweredInOrder() throws IOException {
    try (var connection = SERVERS.connect()) {
      connection.send(
          RawConnection.latin1(
              "GET /kv/default/1 HTTP/1.1\r\n"
                  + "Host: x\r\n\r\n"
                  + "GET /nowhere HTTP/1.1\r\n"
                  + "Host: x\r\n\r\n"
                  + "OPTIONS /kv/default HTTP/1.1\r\n"
                  + "Host: x\r\n"
                  + "Connection: close\r\n\r\n"));
      assertTrue(connection.read().text().contains("key-not-found"));
      assertTrue(connection.read().text().contains("path-not-found"));
      assertEquals(204, connection.read().status());
      assertTrue(connection.atEnd());
    }
  }

  @Test
  void clientsThatLeaveAtAnyPointDoNoHarm() throws IOException {
    String whole = "PUT /kv/default/left HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\n\r\nhello";
    for (int length = 0; length < whole.length(); length++) {
      try (var connection = SERVERS.connect()) {
        connection.send(RawConnection.latin1(whole.substring(0, length)));
        connection.reset();
      }
    }
    assertTrue(SERVERS.store.rows.isEmpty());
    assertEquals(404, SERVERS.client("GET /kv/default/a").status());
  }

  private static boolean endsWithoutAnswer(RawConnection connection) {
    try {
      return connection.atEnd();
    } catch (SocketTimeoutException e) {
      return false;
    } catch (IOException e) {
      return true; // reset
    }
  }
}
