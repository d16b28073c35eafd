package dev.kvorum.kvnode.http;

import static dev.kvorum.kvnode.http.RawConnection.latin1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scans without values, by folder, as counts and as one JSON document. */
class ScanShapesOverHttpTest {

  @AutoClose private static final TestServers SERVERS = new TestServers();

  @BeforeEach
  void fill() {
    SERVERS.store.rows.clear();
    SERVERS.store.pages = _ -> Optional.empty();
    List.of("a", "u/", "u/eu/1", "u/eu/2", "u/me", "u/us/1", "u0").forEach(key -> put(key));
  }

  @Test
  void rowsWithoutValuesHaveTheirSizes() throws IOException {
    SERVERS.store.rows.put(latin1("ÿ"), new FakeStore.Row(new byte[300], 9, OptionalLong.of(5)));
    put("ÿ/1");
    assertEquals(
        """
        {"key":"u0","bytes":2,"etag":"\\"7\\""}
        {"key64":"_w","bytes":300,"etag":"\\"9\\"","ttlMs":5}
        {"folder64":"_y8"}
        """,
        get("values=false&delimiter=/&start=u0").text());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "delimiter=/                           | a [u/] u0",
        "delimiter64=Lw&reverse=true           | u0 [u/] a",
        "delimiter=/&prefix=u/                 | u/ [u/eu/] u/me [u/us/]",
        "delimiter=/&prefix=u/&reverse=true    | [u/us/] u/me [u/eu/] u/",
        "delimiter=/&prefix=u/&start=u/eu/2    | [u/eu/] u/me [u/us/]",
        "delimiter=/&prefix=u/e                | [u/eu/]",
        "delimiter=u/&prefix=u/                | u/ [u/eu/] u/me u/us/1"
      })
  void foldersComeOnceAndCountInTheLimit(String query, String expected) throws IOException {
    for (int limit = 1; limit <= 5; limit++) {
      List<String> names = new ArrayList<>();
      for (String cursor = ""; ; ) {
        JsonNode page = json(query + "&limit=" + limit + cursor);
        for (JsonNode row : page.get("rows")) {
          names.add(
              row.has("key") ? row.get("key").asText() : "[" + row.get("folder").asText() + "]");
        }
        if (!page.has("cursor")) {
          break;
        }
        assertEquals(limit, page.get("rows").size());
        cursor = "&cursor=" + page.get("cursor").asText();
      }
      assertEquals(expected, String.join(" ", names));
    }
  }

  @Test
  void aCountCoversAllPagesAndAddsUpTheValues() throws IOException {
    putMany();
    assertEquals("{\"count\":3000,\"bytes\":15000}\n", get("count=true&prefix=k").text());
    assertEquals("{\"count\":0,\"bytes\":0}\n", get("count=true&prefix=none").text());
  }

  @Test
  void aCountWithADelimiterHasALineForEachFolderAndTheTotal() throws IOException {
    for (String key : List.of("f/a/1", "f/a/x/2", "f/b", "f/c/1")) {
      SERVERS.client("PUT /kv/default/" + key, "12");
    }
    assertEquals(
        """
        {"folder":"f/a/","count":2,"bytes":4}
        {"folder":"f/c/","count":1,"bytes":2}
        {"count":4,"bytes":8}
        """,
        get("count=true&prefix=f/&delimiter=/").text());
  }

  @ParameterizedTest
  @ValueSource(strings = {"false", "true"})
  void aCountThatCannotGoOnHasACursorForTheRest(String reverse) throws IOException {
    putMany();
    var pages = new AtomicInteger();
    SERVERS.store.pages =
        _ ->
            pages.incrementAndGet() == 2
                ? Optional.of(new ScanResult.Refused(new Outcome.NoLeader()))
                : Optional.empty();
    String query = "count=true&prefix=k&reverse=" + reverse;
    JsonNode first = json(query);
    JsonNode rest = json(query + "&cursor=" + first.get("cursor").asText());
    assertEquals(3000, first.at("/rows/0/count").asInt() + rest.at("/rows/0/count").asInt());
    assertFalse(rest.has("cursor"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"prefix=none", "limit=2", "limit=700", "delimiter=/&start=u", "count=true"})
  void theJsonDocumentHasTheSameObjectsAsTheLines(String query) throws IOException {
    putMany();
    JsonNode document = json(query);
    List<String> lines = new ArrayList<>();
    document.get("rows").forEach(row -> lines.add(row.toString()));
    if (document.has("cursor")) {
      lines.add("{\"cursor\":" + document.get("cursor") + "}");
    }
    assertEquals(get(query + "\r\nAccept: application/json").text().lines().toList(), lines);
  }

  @ParameterizedTest
  @CsvSource({
    "count=true&limit=5, leave out limit",
    "count=1, true or false",
    "values=no, true or false",
    "delimiter=, is empty",
    "delimiter64=, is empty",
    "delimiter=/&delimiter64=Lw, give one of them",
    "format=xml, ndjson or json"
  })
  void badParametersAreRefusedWithWhatIsAllowed(String query, String words) throws IOException {
    Response response = get(query);
    response.assertSays(400, words);
  }

  private static Response get(String query) throws IOException {
    return SERVERS.client("GET /kv/default?" + query);
  }

  private static JsonNode json(String query) throws IOException {
    Response response = get(query + "&format=json");
    assertEquals("application/json", response.header("content-type"), response::text);
    return Json.parse(response.text().getBytes(StandardCharsets.UTF_8));
  }

  private static void putMany() {
    for (int i = 1000; i < 4000; i++) {
      SERVERS.store.rows.put(latin1("k" + i), new FakeStore.Row(latin1("value"), i));
    }
  }

  private static void put(String key) {
    SERVERS.store.rows.put(
        latin1(key), new FakeStore.Row(latin1(key), SERVERS.store.rows.size() + 1L));
  }
}
