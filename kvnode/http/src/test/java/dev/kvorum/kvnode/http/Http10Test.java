package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.http.RawConnection.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** HTTP/1.0, which health checks, old proxies and ApacheBench use. */
class Http10Test {

  @AutoClose private static final TestServers SERVERS = new TestServers();

  @BeforeEach
  void empty() {
    SERVERS.store.rows.clear();
    SERVERS.store.pages = _ -> Optional.empty();
  }

  private static void put(String key, String value) {
    SERVERS.store.rows.put(
        RawConnection.latin1(key), new FakeStore.Row(RawConnection.latin1(value), 7));
  }

  @Test
  void aRequestWithoutHeadersIsAnsweredAndTheConnectionCloses() throws IOException {
    for (String request :
        new String[] {"GET /health/ready", "OPTIONS /kv/default/a", "OPTIONS /"}) {
      try (var connection = SERVERS.connect()) {
        connection.send(RawConnection.latin1(request + " HTTP/1.0\r\n\r\n"));
        Response answer = connection.read();
        assertEquals(2, answer.status() / 100, answer::text);
        assertTrue(answer.closes());
        assertTrue(connection.atEnd());
      }
    }
  }

  @Test
  void aConnectionIsKeptWhereAskedForAndTheAnswerSaysSo() throws IOException {
    put("a", "value");
    try (var connection = SERVERS.connect()) {
      for (int i = 0; i < 3; i++) {
        connection.send(
            RawConnection.latin1("GET /kv/default/a HTTP/1.0\r\nConnection: Keep-Alive\r\n\r\n"));
        Response answer = connection.read();
        assertEquals("value", answer.text());
        assertEquals("5", answer.header("content-length"));
        assertEquals("keep-alive", answer.header("connection"));
      }
      connection.send(RawConnection.latin1("GET /kv/default/a HTTP/1.1\r\nHost: a\r\n\r\n"));
      assertEquals(
          "", connection.read().header("connection"), "the default of HTTP/1.1 needs no header");
    }
  }

  @Test
  void valuesAreWrittenAndAnExpectationIsIgnored() throws IOException {
    try (var connection = SERVERS.connect()) {
      connection.send(
          RawConnection.latin1(
              "PUT /kv/default/a HTTP/1.0\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\nhi"));
      assertEquals(201, connection.read().status());
    }
    assertEquals(
        "hi",
        new String(
            SERVERS.store.rows.get(RawConnection.latin1("a")).value(), StandardCharsets.US_ASCII));
  }

  @Test
  void aStreamEndsWithItsConnection() throws IOException {
    put("a", "1");
    put("b", "{}\n");
    for (String more : new String[] {"", "Connection: keep-alive\r\n"}) {
      try (var connection = SERVERS.connect()) {
        connection.send(RawConnection.latin1("GET /kv/default HTTP/1.0\r\n" + more + "\r\n"));
        Response answer = connection.read();
        assertFalse(answer.headers().containsKey("transfer-encoding"));
        assertFalse(answer.headers().containsKey("content-length"));
        assertTrue(answer.closes());
        assertEquals(SERVERS.client("GET /kv/default").text(), answer.text());
      }
    }
  }

  /** The connection closes in the same way after a complete response. */
  @Test
  void aStreamThatBreaksOffDoesNotEndWithAWholeLine() throws IOException {
    for (int i = 0; i < 1100; i++) { // more than a page
      put("key" + i, "v".repeat(100));
    }
    SERVERS.store.pages =
        page -> {
          if (page % 2 == 1) {
            throw new IllegalStateException("the second page");
          }
          return Optional.empty();
        };
    try (var connection = SERVERS.connect()) {
      connection.send(RawConnection.latin1("GET /kv/default?limit=2000 HTTP/1.0\r\n\r\n"));
      String text = connection.read().text();
      assertTrue(text.startsWith("{\"key\":"), text);
      String last = text.substring(text.lastIndexOf('\n') + 1);
      assertTrue(last.startsWith("{") && !last.endsWith("}"), last);
    }
  }
}
