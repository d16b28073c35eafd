package dev.kvorum.kvnode.http;

import static dev.kvorum.kvnode.http.RawConnection.latin1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RangeDeletionOverHttpTest {

  @AutoClose private static final TestServers SERVERS = new TestServers();
  private static final String ALL = "a b/1 b/2 b/33 c ÿ";

  @BeforeEach
  void fill() {
    SERVERS.store.rows.clear();
    SERVERS.store.pages = _ -> Optional.empty();
    SERVERS.store.writes = Optional.empty();
    List.of(ALL.split(" ")).forEach(key -> put(key));
  }

  @ParameterizedTest
  @CsvSource({
    "prefix=b/, 3, a c ÿ",
    "prefix64=_w, 1, a b/1 b/2 b/33 c",
    "start=a&end=b/2, 2, b/2 b/33 c ÿ",
    "prefix=b/&start=b/2, 2, a b/1 c ÿ",
    "start=c&end=c, 0, " + ALL,
    "all=true, 6, ''"
  })
  void exactlyTheRangeIsDeleted(String query, int deleted, String left) throws IOException {
    Response response = SERVERS.client("DELETE /kv/default?" + query);
    assertEquals("{\"deleted\":" + deleted + "}\n", response.text());
    assertEquals(200, response.status());
    assertEquals(left, keys());
  }

  @ParameterizedTest
  @CsvSource({
    "'', bad-key",
    "?timeout=1s, bad-key",
    "?all=false, bad-key",
    "/?prefix=a, bad-key",
    "/?prefix=, bad-key",
    "/?all=true, bad-key",
    "?prefix=, bad-parameter",
    "?prefix, bad-parameter",
    "?prefix64=, bad-parameter",
    "?prefix=&start=a&end=c, bad-parameter",
    "?prefix=b&end=, bad-parameter",
    "?start=a, bad-parameter",
    "?end=c, bad-parameter",
    "?start=&end=c, bad-parameter",
    "?start=c&end=a, bad-parameter",
    "?all=true&prefix=, bad-parameter",
    "?all=true&prefix=b, bad-parameter",
    "?all=yes, bad-parameter",
    "?prefix=b&limit=1, bad-parameter",
    "?prefix=b&reverse=true, bad-parameter",
    "?prefix=b&writer=AAAAAAAAAAAAAAAAAAAAAA.1, bad-parameter",
    "?prefix=b&timeout=2m, bad-parameter",
    "?prefix=b&cursor=AAAA, bad-cursor"
  })
  void aRequestWithoutAClearRangeChangesNothing(String rest, String problem) throws IOException {
    assertRefused("DELETE /kv/default" + rest, problem);
  }

  @ParameterizedTest
  @ValueSource(strings = {"If-Match: *", "If-None-Match: \"1\"", "Idempotency-Key: once"})
  void conditionsAndIdempotencyKeysAreRefused(String header) throws IOException {
    assertRefused("DELETE /kv/default?prefix=b\r\n" + header, "bad-header");
  }

  @Test
  void aCursorIsOnlyTakenBesideItsRange() throws IOException {
    String cursor =
        "cursor=" + json("GET /kv/default?format=json&limit=1&prefix=b/").get("cursor").asText();
    assertRefused("DELETE /kv/default?" + cursor, "bad-key");
    assertRefused("DELETE /kv/default?prefix=a&" + cursor, "bad-parameter");
    assertRefused("DELETE /kv/default?all=true&" + cursor, "bad-parameter");
    assertRefused("DELETE /kv/other?prefix=b/&" + cursor, "bad-cursor");
  }

  @Test
  void aRefusalAfterSomeDeletionsGivesACursorForTheRest() throws IOException {
    for (int i = 0; i < 3000; i++) {
      put("k" + i);
    }
    var pages = new AtomicInteger();
    SERVERS.store.pages =
        _ ->
            pages.incrementAndGet() == 2
                ? Optional.of(new ScanResult.Refused(new Outcome.NoLeader()))
                : Optional.empty();
    JsonNode first = json("DELETE /kv/default?prefix=k");
    JsonNode rest = json("DELETE /kv/default?prefix=k&cursor=" + first.get("cursor").asText());
    assertEquals(3000, first.get("deleted").asInt() + rest.get("deleted").asInt());
    assertFalse(rest.has("cursor"));
    assertEquals(ALL, keys());
  }

  @Test
  void failuresSayWhetherSomethingMayBeDeleted() throws IOException {
    assertEquals(404, SERVERS.client("DELETE /kv/nowhere?prefix=b").status());
    assertFailure(503, "", new Outcome.Busy(Limit.REPLICA_QUEUE));
    assertFailure(504, "unknown", new Outcome.Unknown());
    assertFailure(500, "unknown", new Outcome.Created(1));
  }

  private static void assertFailure(int status, String header, Outcome.OfWrite outcome)
      throws IOException {
    SERVERS.store.writes = Optional.of(() -> outcome);
    Response response = SERVERS.client("DELETE /kv/default?prefix=b");
    assertEquals(status, response.status(), response::text);
    assertEquals(header, response.header("kvorum-outcome"));
  }

  private static void assertRefused(String head, String problem) throws IOException {
    SERVERS.client(head).assertSays(400, "urn:kvorum:problem:" + problem);
    assertEquals(ALL, keys());
  }

  private static JsonNode json(String head) throws IOException {
    return Json.parse(latin1(SERVERS.client(head).text()));
  }

  private static String keys() {
    return SERVERS.store.rows.keySet().stream()
        .map(key -> new String(key, StandardCharsets.ISO_8859_1))
        .collect(Collectors.joining(" "));
  }

  private static void put(String key) {
    SERVERS.store.rows.put(latin1(key), new FakeStore.Row(latin1("v"), ++SERVERS.store.version));
  }
}
