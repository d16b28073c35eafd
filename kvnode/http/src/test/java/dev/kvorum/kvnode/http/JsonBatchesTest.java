package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.common.HttpLimits;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches with {@code format=json}. */
class JsonBatchesTest {

  @AutoClose private static final TestServers SERVERS = new TestServers();
  private static final String PUT = "{'key':'a','value':'x'}";

  @BeforeEach
  void clear() {
    SERVERS.store.rows.clear();
    SERVERS.store.version = 6;
  }

  private static Response batch(boolean atomic, String body) throws IOException {
    return SERVERS.client("POST /kv/default?format=json&atomic=" + atomic, body.replace('\'', '"'));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void linesComeAndGoInAnArray(boolean atomic) throws IOException {
    Response answer =
        batch(atomic, "\n{ 'lines': [\n" + PUT + ",\n{'op':'delete',\n'key':'{a}'}\n] }\n");
    assertEquals("application/json", answer.header("content-type"));
    assertEquals(
        "{\"lines\":[{\"status\":201,\"etag\":\"\\\"7\\\"\"},{\"status\":404,"
            + "\"type\":\"urn:kvorum:problem:key-not-found\","
            + "\"detail\":\"The key did not exist, so nothing was deleted.\"}],\"failed\":1}\n",
        answer.text());
    assertEquals("{\"lines\":[],\"failed\":0}\n", batch(atomic, "{'lines':[]}").text());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "``                               | whose only member is lines",
        "PUT                              | whose only member is lines",
        "[PUT]                            | whose only member is lines",
        "{'lines':PUT}                    | whose only member is lines",
        "{'lines':[PUT],'lines':[]}       | whose only member is lines",
        "{'lines':[PUT]}{}                | whose only member is lines",
        "{'lines':[PUT                    | The body is not JSON",
        "{~'lines':[PUT]}                 | The body is not JSON",
        "{'lines':[PUT,null]}             | Line 2: A line is an object",
        "{'lines':[PUT,{'key':'b'}]}      | Line 2: A put needs value",
        "{'lines':[PUT,{'key':['b']}]}    | Line 2: key must be a string",
        "{'lines':[{'key':'\u00ff'},PUT]} | Byte 19: It is not UTF-8"
      })
  void aBodyOfAnotherFormIsRefusedAndNothingIsDone(String body, String why) throws IOException {
    for (boolean atomic : new boolean[] {false, true}) {
      Response refused = batch(atomic, body.replace("PUT", PUT).replace('~', '\0'));
      refused.assertSays(400, why);
    }
    assertEquals(Map.of(), SERVERS.store.rows);
  }

  @Test
  void aLineIsNamedByItsPlaceInTheArray() throws IOException {
    Response refused = batch(true, "\n\n{'lines':[" + PUT + "," + PUT + "]}");
    assertTrue(refused.text().contains("Line 2: An earlier line writes"), refused::text);
  }

  @Test
  void theLimitsAreThoseOfNdjson() throws IOException {
    assertEquals(200, batch(true, gets(512)).status());
    assertEquals(413, batch(true, gets(513)).status());
    assertEquals(413, batch(false, gets(HttpLimits.BATCH_LINES_MAX + 1)).status());
  }

  private static String gets(int count) {
    return "{'lines':["
        + String.join(",", Collections.nCopies(count, "{'op':'get','key':'a'}"))
        + "]}";
  }

  @Test
  void anotherFormatIsRefused() throws IOException {
    Response refused = SERVERS.client("POST /kv/default?format=xml");
    assertTrue(refused.text().contains("format is ndjson or json, not 'xml'"), refused::text);
  }
}
