package dev.kvorum.client;

import static dev.kvorum.client.ScriptedNode.answer;
import static dev.kvorum.client.ScriptedNode.ok;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What proxies and gateways see of requests, and do to answers. */
class HeadersTest {
  private static final String PARENT = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

  @Test
  void aRequestNamesItsClientItsCodingAndItsLength() throws IOException {
    try (var node = new ScriptedNode(ok(1, "1"))) {
      node.keyspace().add("a", 1);

      ScriptedNode.Received sent = node.requests.get(0);
      assertTrue(sent.header("User-Agent").startsWith("kvorum/"), sent.head());
      assertEquals("identity", sent.header("Accept-Encoding"));
      assertEquals("0", sent.header("Content-Length"));
    }
  }

  @Test
  void aCompressedBodyIsNoResult() throws IOException {
    String compressed =
        answer(
            200,
            "12",
            "ETag: \"7-br\"",
            "Content-Type: application/x-ndjson",
            "Content-Encoding: identity",
            "Content-Encoding: br");
    try (var node = new ScriptedNode(compressed)) {
      Keyspace shop = node.keyspace();

      for (KvorumException failed :
          List.of(
              assertThrows(NotDoneException.class, () -> shop.get("a")),
              assertThrows(NotDoneException.class, () -> shop.pages().scan(Range.all())),
              assertThrows(OutcomeUnknownException.class, () -> shop.add("a", 1)))) {
        assertTrue(failed.getMessage().contains("Content-Encoding: br"), failed.getMessage());
      }
    }
  }

  @Test
  void aPutWithoutABodySucceedsWhateverItsCoding() throws IOException {
    try (var node = new ScriptedNode(answer(201, "", "ETag: \"7\"", "Content-Encoding: br"))) {
      assertEquals(new Version(7), node.keyspace().put("a", "x"));
    }
  }

  @Test
  void eachCallHasTheFixedHeadersAndThoseOfItsThread() throws IOException {
    var parent = new ThreadLocal<String>();
    parent.set(PARENT);
    try (var node = new ScriptedNode(ok(1, ""));
        Kvorum client =
            node.client()
                .header("X-Key", "k")
                .header("user-agent", "shop/2")
                .callHeaders(() -> Map.of("traceparent", parent.get()))
                .build()) {
      Keyspace shop = client.keyspace("shop");
      shop.update("a", old -> "x");
      IntStream.range(0, 20)
          .mapToObj(i -> shop.async().put("a" + i, "x"))
          .toList()
          .forEach(CompletableFuture::join);

      assertEquals(22, node.requests.size());
      for (ScriptedNode.Received sent : node.requests) {
        assertEquals(
            List.of("k", "shop/2", PARENT),
            Stream.of("x-key", "User-Agent", "traceparent").map(sent::header).toList());
        assertFalse(sent.head().contains("kvorum/"));
      }
    }
  }

  @Test
  void aRedirectIsNamedAndNoTextShowsASecret() throws IOException {
    try (var target = new ScriptedNode(ok(1, ""));
        var node = new ScriptedNode(answer(307, "", "Location: " + target.url() + "/login"))) {
      KvorumBuilder builder = node.client().token(() -> "secret").header("X-Key", "secret");
      Kvorum client = builder.build();
      Keyspace shop = client.keyspace("shop");
      var failed = assertThrows(NotDoneException.class, () -> shop.get("a"));
      var refused =
          assertThrows(IllegalArgumentException.class, () -> builder.header("X-Key", "secret\n"));

      assertTrue(failed.getMessage().contains(target.url() + "/login"), failed::getMessage);
      assertEquals(List.of(), target.connections);
      String printed =
          List.of(builder, client, shop, failed, failed.getCause(), refused).toString();
      assertFalse(printed.contains("secret"), printed);
    }
  }

  @ParameterizedTest
  @CsvSource({"content-LENGTH, 0", "If-Match, *", "'a b', x", "'', x", "a, 'x\r\nb: y'"})
  void aHeaderThatWouldChangeTheRequestIsRefused(String name, String value) throws IOException {
    try (var node = new ScriptedNode(ok(1, ""));
        Kvorum client = node.client().callHeaders(() -> Map.of(name, value)).build()) {
      assertThrows(IllegalArgumentException.class, () -> Kvorum.builder().header(name, value));
      assertThrows(IllegalArgumentException.class, () -> client.keyspace("shop").put("a", "x"));
      assertEquals(List.of(), node.requests);
    }
  }
}
