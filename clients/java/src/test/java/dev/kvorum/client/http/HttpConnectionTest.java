package dev.kvorum.client.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpConnectionTest {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static String bodyOf(String script) throws IOException {
    try (ScriptedServer server = new ScriptedServer(script);
        HttpConnection connection = HttpConnection.open(Endpoint.parse(server.url()), TIMEOUT, 0)) {
      return new String(connection.exchange(Request.get("/")).bytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void bodyIsFramedByLengthByChunksOrByTheEnd() throws IOException {
    assertEquals("hello", bodyOf("HTTP/1.1 200 OK\r\ncontent-length: 5\r\n\r\nhello and more"));
    assertEquals("hello", bodyOf("HTTP/1.1 200 OK\r\n\r\nhello"));
    assertEquals(
        "hello world",
        bodyOf(
            "HTTP/1.1 200 OK\r\n"
                + "TRANSFER-ENCODING: Chunked\r\n\r\n"
                + "5\r\n"
                + "hello\r\n"
                + "6;x=y\r\n"
                + " world\r\n"
                + "0\r\n"
                + "Trailer: x\r\n\r\n"));
    assertEquals("", bodyOf("HTTP/1.1 204 No Content\r\n\r\n"));
    assertEquals(
        "ok",
        bodyOf("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"));
    String large = "x".repeat(100_000);
    assertEquals(large, bodyOf("HTTP/1.1 200 OK\r\nContent-Length: 100000\r\n\r\n" + large));
  }

  @Test
  void brokenAnswersAreNoAnswers() {
    assertEquals(NoResponseException.Kind.CLOSED, kindOf(""));
    assertEquals(
        NoResponseException.Kind.CLOSED,
        kindOf("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhell"));
    assertEquals(
        NoResponseException.Kind.CLOSED,
        kindOf("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n"));
    assertEquals(
        NoResponseException.Kind.BROKEN, kindOf("HTTP/1.1 200 OK\r\nContent-Length: -5\r\n\r\n"));
    assertEquals(NoResponseException.Kind.BROKEN, kindOf("SSH-2.0-OpenSSH_9.2p1 Debian\r\n\r\n"));
    assertEquals(
        NoResponseException.Kind.BROKEN,
        kindOf("HTTP/1.1 200 OK\r\nX: " + "y".repeat(50_000) + "\r\n\r\n"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Content-Length: 5\r\nTransfer-Encoding: chunked",
        "Transfer-Encoding: gzip, chunked",
        "Content-Length: 5\r\nContent-Length: 6"
      })
  void aBodyWithAnUnclearEndIsNoAnswer(String headers) {
    assertEquals(
        NoResponseException.Kind.BROKEN,
        kindOf("HTTP/1.1 200 OK\r\n" + headers + "\r\n\r\n5\r\nhello\r\n0\r\n\r\n"));
  }

  private static NoResponseException.Kind kindOf(String script) {
    return assertThrows(NoResponseException.class, () -> bodyOf(script), script).kind();
  }

  @Test
  void endpointsAreHostsWithOrWithoutPorts() {
    assertEquals("https://a:443", Endpoint.parse("https://a").toString());
    assertEquals(new Endpoint("my_host", 8081), Endpoint.parse("http://my_host:8081/"));
    assertEquals(new Endpoint("kv_1.stores", 80), Endpoint.parse("kv_1.stores"));
    assertEquals(new Endpoint("[::1]", 8081), Endpoint.parse("[::1]:8081"));
    for (String wrong :
        List.of(
            "http://a:0",
            "http://a:65536",
            "http://a:b",
            "http://a/kv",
            "http://a?b",
            "http://a#b",
            "http://user@a",
            "http://",
            "a b",
            "::1",
            "ftp://a")) {
      assertThrows(IllegalArgumentException.class, () -> Endpoint.parse(wrong), wrong);
    }
  }

  @Test
  void serverThatNeverAnswersIsLate() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        HttpConnection connection =
            HttpConnection.open(
                new Endpoint("127.0.0.1", silent.getLocalPort()), Duration.ofMillis(50), 0)) {
      NoResponseException late =
          assertThrows(NoResponseException.class, () -> connection.exchange(Request.get("/")));
      assertEquals(NoResponseException.Kind.LATE, late.kind());
    }
  }

  @Test
  void refusedConnectionSaysThatNothingWasSent() {
    assertThrows(
        ConnectFailedException.class,
        () -> HttpConnection.open(new Endpoint("127.0.0.1", 1), TIMEOUT, 0));
    ConnectFailedException unknown =
        assertThrows(
            ConnectFailedException.class,
            () -> HttpConnection.open(new Endpoint("nowhere.invalid", 80), TIMEOUT, 0));
    assertTrue(unknown.getMessage().endsWith("no such host"), unknown.getMessage());
  }

  @Test
  void headersAreFoundWhateverTheirCase() throws IOException {
    try (ScriptedServer server =
            new ScriptedServer(
                "HTTP/1.1 201 Created\r\nX-ETag: no\r\neTAG:  \"7\" \r\nContent-Length: 0\r\n\r\n");
        HttpConnection connection = HttpConnection.open(Endpoint.parse(server.url()), TIMEOUT, 0)) {
      Response response = connection.exchange(Request.get("/"));
      assertEquals(201, response.status());
      assertEquals("\"7\"", response.header("ETag").orElseThrow());
      assertTrue(response.header("ET").isEmpty());
    }
  }
}
