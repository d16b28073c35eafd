package dev.kvorum.kvnode.http;

import static dev.kvorum.kvnode.Utf8.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.kvnode.GoldenFiles;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.kv.ScanCursor;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScanOverHttpTest {

  @AutoClose private static final TestServers SERVERS = new TestServers();
  private static final ObjectMapper JSON = new ObjectMapper();

  @BeforeEach
  void fill() {
    SERVERS.store.rows.clear();
    SERVERS.store.pages = _ -> Optional.empty();
    for (String key : List.of("a", "b/1", "b/2", "b/3", "c")) {
      put(key.getBytes(StandardCharsets.UTF_8), "v-" + key);
    }
  }

  @Test
  void linesAreRowsInTheGoldenForm() throws IOException {
    put(new byte[] {(byte) 0xff, 0}, "quote \" and \n line");
    SERVERS.store.rows.put(bytes("bin"), new FakeStore.Row(new byte[] {0, (byte) 0x80}, -1));
    Response response = SERVERS.client("GET /kv/default?limit=20");
    assertEquals(200, response.status());
    assertEquals("application/x-ndjson; charset=utf-8", response.header("content-type"));
    GoldenFiles.HTTP.check("scan.ndjson", response.text());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "| a b/1 b/2 b/3 c",
        "reverse=true | c b/3 b/2 b/1 a",
        "prefix=b/ | b/1 b/2 b/3",
        "prefix=b%2F&reverse=true | b/3 b/2 b/1",
        "prefix64=Yi8 | b/1 b/2 b/3",
        "start=b/2 | b/2 b/3 c",
        "end=b/2 | a b/1",
        "start=b/2&end=c | b/2 b/3",
        "start=b/2&end=c&reverse=true | b/3 b/2",
        "start64=Yi8y&end64=Yw== | b/2 b/3",
        "prefix=b/&start=b/2 | b/2 b/3",
        "start=b&end=b | ''",
        "prefix=zz | ''",
        "start=&end= | a b/1 b/2 b/3 c",
        "limit=2&start=b/2&end=c | b/2 b/3"
      })
  void aRangeIsWalkedInOrder(String query, String keys) throws IOException {
    Response response = SERVERS.client("GET /kv/default" + (query == null ? "" : "?" + query));
    assertEquals(200, response.status(), response::text);
    assertEquals(keys, String.join(" ", keys(response)));
    assertTrue(cursor(response).isEmpty(), response::text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "&reverse=true", "&prefix=b/", "&start=b&end=c&reverse=true"})
  void pagesJoinedByCursorsAreTheWhole(String query) throws IOException {
    List<String> whole = keys(SERVERS.client("GET /kv/default?limit=100" + query));
    for (int limit = 1; limit <= 6; limit++) {
      List<String> joined = new ArrayList<>();
      Response page = SERVERS.client("GET /kv/default?limit=" + limit + query);
      joined.addAll(keys(page));
      while (cursor(page).isPresent()) {
        assertEquals(limit, keys(page).size());
        page = SERVERS.client("GET /kv/default?limit=" + limit + "&cursor=" + cursor(page).get());
        joined.addAll(keys(page));
      }
      assertEquals(whole, joined);
    }
  }

  @Test
  void aLargeAnswerIsReadPageByPage() throws IOException {
    for (int i = 0; i < 3000; i++) {
      put(bytes("k%05d".formatted(i)), "v");
    }
    Response response = SERVERS.client("GET /kv/default?prefix=k&limit=2500");
    assertEquals(2500, keys(response).size());
    assertTrue(SERVERS.store.lastScan.rowsMax() <= 512);
    assertEquals(
        500,
        keys(SERVERS.client("GET /kv/default?limit=501&cursor=" + cursor(response).orElseThrow()))
            .size());
    assertEquals(
        1000, keys(SERVERS.client("GET /kv/default?prefix=k")).size(), "the default limit");
  }

  @Test
  void aRefusedFirstPageIsAnsweredAsSuch() throws IOException {
    SERVERS.store.pages =
        _ -> Optional.of(new ScanResult.Refused(new Outcome.Busy(Limit.REPLICA_QUEUE)));
    Response response = SERVERS.client("GET /kv/default");
    assertEquals(503, response.status());
    assertEquals("1", response.header("retry-after"));
    SERVERS.store.pages = _ -> Optional.empty();
    assertEquals(404, SERVERS.client("GET /kv/nowhere").status());
  }

  @Test
  void anAnswerThatIsRefusedHalfWayEndsWithACursor() throws IOException {
    KeyRange rest = new KeyRange(bytes("b"), bytes("c"));
    var first =
        new ScanResult.Page(
            List.of(new ScanResult.Row(bytes("a"), bytes("v"), 1)), Optional.of(rest));
    var results = List.of(first, new ScanResult.Refused(new Outcome.NoLeader())).iterator();
    SERVERS.store.pages = _ -> Optional.of(results.next());
    Response response = SERVERS.client("GET /kv/default");
    assertEquals(200, response.status());
    assertEquals(List.of("a"), keys(response));
    SERVERS.store.pages = _ -> Optional.empty();
    assertEquals(
        List.of("b/1", "b/2", "b/3"),
        keys(SERVERS.client("GET /kv/default?cursor=" + cursor(response).orElseThrow())));
  }

  @Test
  void anAnswerThatFailsHalfWayIsNoCompleteAnswer() throws IOException {
    byte[] large = new byte[100_000];
    var first =
        new ScanResult.Page(
            List.of(new ScanResult.Row(bytes("a"), large, 1)), Optional.of(KeyRange.ALL));
    var results = List.<ScanResult>of(first).iterator();
    SERVERS.store.pages = _ -> Optional.of(results.next()); // the second call throws
    assertThrows(EOFException.class, () -> SERVERS.client("GET /kv/default"));
    SERVERS.store.pages = _ -> Optional.empty();
    assertEquals(5, keys(SERVERS.client("GET /kv/default")).size());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "limit=0",
        "limit=-1",
        "limit=ten",
        "limit=",
        "reverse=yes",
        "reverse",
        "start=c&end=b",
        "start=c&end=b&reverse=true",
        "prefix=a&prefix64=YQ",
        "start64=*",
        "prefix=%zz",
        "lmit=5",
        "limit=1&limit=2",
        "max-staleness=1s"
      })
  void badParametersAreRefused(String query) throws IOException {
    SERVERS.client("GET /kv/default?" + query).assertSays(400, "bad-parameter");
  }

  @Test
  void aCursorThatIsNotOurOwnIsRefused() throws IOException {
    String cursor = cursor(SERVERS.client("GET /kv/default?limit=2")).orElseThrow();
    byte[] bytes = Base64.getUrlDecoder().decode(cursor);
    for (int i = 0; i < bytes.length; i++) {
      byte[] changed = bytes.clone();
      changed[i] ^= 1;
      assertBadCursor(
          "/kv/default", Base64.getUrlEncoder().withoutPadding().encodeToString(changed));
    }
    for (int length = 0; length < bytes.length; length++) {
      assertBadCursor(
          "/kv/default", Base64.getUrlEncoder().encodeToString(Arrays.copyOf(bytes, length)));
    }
    assertBadCursor("/kv/default", "!!!");
    assertBadCursor("/kv/other", cursor);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "prefix=b/                            | prefix=b%2F&limit=2",
        "prefix=b/                            | start=b/&end=b0",
        "prefix=b/                            | ''",
        "start=a&end=c                        | start=a&end=c&reverse=false&timeout=1s",
        "start=a&end=c                        | start=a&end=c&prefix=",
        "start=a&end=c&reverse=true           | start=a&end=c&reverse=true",
        "''                                   | start=&end=&prefix64=",
        "reverse=true                         | reverse=true"
      })
  void aCursorMayBeCombinedWithItsOriginalParameters(String first, String again)
      throws IOException {
    Response page = SERVERS.client("GET /kv/default?limit=1&" + first);
    Response rest =
        SERVERS.client("GET /kv/default?" + again + "&cursor=" + cursor(page).orElseThrow());
    assertEquals(200, rest.status(), rest::text);
    List<String> joined = new ArrayList<>(keys(page));
    joined.addAll(keys(rest));
    List<String> whole = keys(SERVERS.client("GET /kv/default?" + first));
    assertEquals(whole.subList(0, joined.size()), joined);
    assertTrue(joined.size() > 1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "prefix=b/              | prefix=a",
        "prefix=b/              | prefix=b",
        "prefix=b/              | prefix=b/&reverse=true",
        "prefix=b/&reverse=true | prefix=b/",
        "prefix=b/&reverse=true | prefix=b/2&reverse=true",
        "start=a&end=c          | start=a",
        "start=a&end=c          | start=a&end=d",
        "start=a&end=c          | start=b/2&end=c",
        "''                     | end=z"
      })
  void aCursorIsRefusedBesideAnotherRange(String first, String again) throws IOException {
    Response page = SERVERS.client("GET /kv/default?limit=1&" + first);
    SERVERS
        .client("GET /kv/default?" + again + "&cursor=" + cursor(page).orElseThrow())
        .assertSays(400, "belongs to another range");
  }

  @ParameterizedTest
  @ValueSource(strings = {"10001", "2147483648", "99999999999999999999999"})
  void aLimitAboveTheMostIsTheMost(String limit) throws IOException {
    var small =
        new HttpLimits(1024, 1024, 3, HttpLimits.DEFAULT.requests(), HttpLimits.DEFAULT.timeouts());
    try (var servers = new TestServers(small)) {
      servers.store.rows.putAll(SERVERS.store.rows);
      assertEquals(3, keys(servers.client("GET /kv/default?limit=" + limit)).size());
    }
  }

  @Test
  void aSlashBeforeTheParametersChangesNothing() throws IOException {
    for (String query : List.of("?prefix=", "?prefix=b/", "?limit=2", "?reverse=true&end=c")) {
      assertEquals(
          SERVERS.client("GET /kv/default" + query).text(),
          SERVERS.client("GET /kv/default/" + query).text());
    }
  }

  @Test
  void aPlusInAParameterIsABlank() throws IOException {
    put(bytes("a b"), "v");
    put(bytes("a+b"), "v");
    assertEquals(List.of("a b"), keys(SERVERS.client("GET /kv/default?prefix=a+b")));
    assertEquals(List.of("a+b"), keys(SERVERS.client("GET /kv/default?prefix=a%2Bb")));
    assertEquals(List.of("a b"), keys(SERVERS.client("GET /kv/default?prefix=a%20b")));
  }

  @Test
  void aRangeHasAHeadOfItsOwn() throws IOException {
    try (var connection = SERVERS.connect()) {
      for (String path : List.of("/kv/default", "/kv/default?prefix=b", "/kv/default/?prefix=b")) {
        Response head = connection.exchange("HEAD " + path + " HTTP/1.1", new byte[0]);
        assertEquals(200, head.status(), path);
        assertEquals("application/x-ndjson; charset=utf-8", head.header("content-type"));
      }
      assertEquals(404, connection.exchange("HEAD /kv/no HTTP/1.1", new byte[0]).status());
      assertEquals(5, keys(connection.exchange("GET /kv/default HTTP/1.1", new byte[0])).size());
    }
  }

  @Test
  void aCursorComesBackAsItWas() {
    var range = new KeyRange(new byte[1025], bytes("z"));
    var cursor = ScanCursor.parse(new ScanCursor(range, Direction.REVERSE).text("ks"), "ks");
    assertEquals(Direction.REVERSE, cursor.direction());
    assertEquals(0, Arrays.compareUnsigned(range.start(), cursor.range().start()));
    assertEquals(0, Arrays.compareUnsigned(range.end(), cursor.range().end()));
  }

  private static void assertBadCursor(String path, String cursor) throws IOException {
    SERVERS.client("GET " + path + "?cursor=" + cursor).assertSays(400, "bad-cursor");
  }

  private static void put(byte[] key, String value) {
    SERVERS.store.rows.put(key, new FakeStore.Row(bytes(value), SERVERS.store.rows.size() + 1L));
  }

  private static List<String> keys(Response response) throws IOException {
    List<String> keys = new ArrayList<>();
    for (String line : response.text().lines().toList()) {
      JsonNode json = JSON.readTree(line);
      if (!json.has("cursor")) {
        keys.add(json.get("key").textValue());
      }
    }
    return keys;
  }

  private static Optional<String> cursor(Response response) throws IOException {
    List<String> lines = response.text().lines().toList();
    return lines.isEmpty()
        ? Optional.empty()
        : Optional.ofNullable(JSON.readTree(lines.getLast()).path("cursor").textValue());
  }
}
