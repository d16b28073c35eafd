package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.text.Base64Text;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cursor continues the listing that it came from, or is refused. */
class CursorsOverHttpTest {
  /** As a node of 0.7.0 hands it out after {@code prefix=greetings/&limit=2}. */
  private static final String CURSOR_OF_0_7 = "AQAADWdyZWV0aW5ncy9lbgAACmdyZWV0aW5nczAnupVZ";

  private static final List<String> KEYS =
      List.of("greetings/de", "greetings/en", "greetings/fr", "u/a", "u/eu/1", "u/eu/2", "u/me");

  @AutoClose private static final TestServers SERVERS = new TestServers();

  @BeforeAll
  static void fill() throws IOException {
    for (String key : KEYS) {
      SERVERS.client("PUT /kv/default/" + key, "x");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "prefix=u/&delimiter=/,              delimiter=/,              u/eu/ u/me",
    "prefix=u/&delimiter=/&reverse=true, delimiter=/,              u/eu/ u/a",
    "prefix=u/&delimiter=/&values=false, delimiter=/&values=false, u/eu/ u/me",
    "prefix=u/&values=false,             values=false,             u/eu/1 u/eu/2 u/me"
  })
  void aCursorStandsForTheRangeAndItsPrefix(String first, String next, String expected)
      throws IOException {
    assertEquals(expected, names(page(next + "&cursor=" + cursorAfterOneRow(first))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "prefix=u/&delimiter=/   | GET    | limit=9                     | with a delimiter",
        "prefix=u/&delimiter=/   | GET    | prefix=u/&delimiter=e       | another delimiter",
        "prefix=u/&delimiter=/   | GET    | start=u/&end=u0&delimiter=/ | or prefix",
        "prefix=u/               | GET    | delimiter=/                 | a scan with values",
        "prefix=u/&values=false  | GET    | limit=9                     | values=false",
        "prefix=u/&values=false  | GET    | count=true                  | is a count",
        "prefix=u/&snapshot=true | GET    | limit=9                     | another moment",
        "prefix=u/               | DELETE | prefix=u/                   | is a deletion"
      })
  void aCursorOfAnotherListingIsRefused(String first, String method, String next, String why)
      throws IOException {
    Response refused =
        SERVERS.client(method + " /kv/default?" + next + "&cursor=" + cursorAfterOneRow(first));

    refused.assertSays(400, "bad-cursor");
    assertTrue(refused.text().contains(why), refused::text);
    assertEquals(KEYS.size(), SERVERS.store.rows.size());
  }

  @ParameterizedTest
  @CsvSource({"limit=9", "values=false", "prefix=greetings/&delimiter=/"})
  void aCursorOfTheFormerReleaseContinuesAnyListing(String query) throws IOException {
    assertEquals("greetings/fr", names(page(query + "&cursor=" + CURSOR_OF_0_7)));
  }

  /** Such a node checks the last four bytes, reads the range, and ignores the bytes after it. */
  @Test
  void aNodeOfTheFormerReleaseCanReadANewCursor() throws IOException {
    byte[] former = Base64Text.bytes(CURSOR_OF_0_7);
    byte[] cursor = Base64Text.bytes(page("prefix=greetings/&limit=2").get("cursor").asText());
    int rangeEnd = former.length - Integer.BYTES;
    int checksumAt = cursor.length - Integer.BYTES;
    var checksum = new CRC32C();
    checksum.update("default".getBytes(StandardCharsets.UTF_8));
    checksum.update(cursor, 0, checksumAt);

    assertEquals(0, Arrays.compare(former, 0, rangeEnd, cursor, 0, rangeEnd));
    assertEquals((int) checksum.getValue(), ByteBuffer.wrap(cursor).getInt(checksumAt));
  }

  private static String cursorAfterOneRow(String query) throws IOException {
    return page(query + "&limit=1").get("cursor").asText();
  }

  private static JsonNode page(String query) throws IOException {
    Response response = SERVERS.client("GET /kv/default?format=json&" + query);
    assertEquals(200, response.status(), response::text);
    return new ObjectMapper().readTree(response.text());
  }

  private static String names(JsonNode page) {
    return String.join(
        " ",
        page.get("rows")
            .valueStream()
            .map(row -> row.get(row.has("key") ? "key" : "folder").asText())
            .toList());
  }
}
