package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Adds to a number, by PATCH and in batches. */
class AddOverHttpTest {

  @AutoClose private static final TestServers SERVERS = new TestServers();
  private static final FakeStore STORE = SERVERS.store;

  @BeforeEach
  void reset() {
    STORE.rows.clear();
    STORE.version = 6;
    STORE.lastCommand = null;
  }

  private static Response patch(String query) throws IOException {
    return SERVERS.client("PATCH /kv/default/n?" + query);
  }

  private static Response batch(boolean atomic, String members) throws IOException {
    String line = "{'op':'add','key':'n'" + members + "}";
    return SERVERS.client("POST /kv/default?atomic=" + atomic, line.replace('\'', '"'));
  }

  @Test
  void theAnswerIsTheNewNumberWithItsVersion() throws IOException {
    Response created = patch("add=5");
    assertEquals(
        List.of(201, "5", "\"7\"", "text/plain"),
        List.of(
            created.status(),
            created.text(),
            created.header("etag"),
            created.header("content-type")));
    patch("add=-7").assertSays(200, "-2");
    SERVERS.admin("GET /metrics").assertSays(200, "_count{operation=\"add\",outcome=\"ok\",}");
  }

  @ParameterizedTest
  @CsvSource({"+1, 1", "%2B1, 1", "007, 7", "0, 0", "-9223372036854775808, -9223372036854775808"})
  void aNumberIsReadAsItWasTyped(String typed, String sum) throws IOException {
    assertEquals(sum, patch("add=" + typed).text());
  }

  @Test
  void boundsTtlAndConditionReachTheStore() throws IOException {
    patch("add=2&min=-1&max=9&ttl=1m\r\nIf-None-Match: *");
    List<Object> expected = List.of(2L, -1L, 9L, OptionalLong.of(60_000), new Condition.Absent());
    assertEquals(expected, lastAdd());
    STORE.lastCommand = null;
    batch(false, ",'by':'2','min':-1,'max':'9','ttl':'1m','ifNoneMatch':'*'");
    assertEquals(expected, lastAdd());
    patch("add=1");
    assertEquals(
        List.of(1L, Long.MIN_VALUE, Long.MAX_VALUE, OptionalLong.empty(), Condition.ALWAYS),
        lastAdd());
  }

  private static List<Object> lastAdd() {
    var add = (Command.Add) STORE.lastCommand;
    return List.of(add.by(), add.min(), add.max(), add.ttlMillis(), add.condition());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLineHasTheNumberAsItsValue(boolean atomic) throws IOException {
    batch(atomic, ",'by':3")
        .assertSays(200, "{\"status\":201,\"etag\":\"\\\"7\\\"\",\"value\":\"3\"}");
  }

  @Test
  void ttlIfNoneTellsTheTimeLeftAlsoInARefusal() throws IOException {
    Response added = patch("add=1&max=1&ttl-if-none=1m");
    Response refused = patch("add=1&max=1&ttl-if-none=1m");

    refused.assertSays(409, "The key expires in 60 s.");
    assertEquals(
        List.of("60000", "60000"),
        List.of(added.header("kvorum-ttl-ms"), refused.header("kvorum-ttl-ms")));
    batch(false, ",'by':1,'max':1,'ttlIfNone':'1m'")
        .assertSays(200, "{\"status\":409,\"ttlMs\":60000,");
    patch("add=1&ttl-if-none=none").assertSays(400, "takes 1s to 3650d");
    patch("add=1&ttl-if-none=1m&ttl=1m").assertSays(400, "give one of them");
    patch("ttl-if-none=1m&ttl=1m").assertSays(400, "is an option of add");
  }

  @Test
  void booleansAndWholeNumbersMayBeWrittenAsInPython() throws IOException {
    batch(false, ",'by':3e3,'min':-0.0,'max':3000.00").assertSays(200, "\"value\":\"3000\"");
    SERVERS
        .client(
            "POST /kv/default?atomic=True&explain=False",
            "{\"key\":\"a\",\"value\":\"\",\"ttlMs\":3600000.0}")
        .assertSays(200, "\"status\":201");
  }

  @Test
  void aRefusalSaysWhy() throws IOException {
    patch("add=5");
    String range = "The number is 5, and adding 2 would give 7, which is above the maximum 6.";
    patch("add=2&min=0&max=6").assertSays(409, range);
    batch(false, ",'by':2,'min':0,'max':6").assertSays(200, range);
    batch(true, ",'by':2,'min':0,'max':6").assertSays(412, range);
    patch("add=-6&min=0").assertSays(409, "give -1, which is below the minimum 0.");
    patch("min=0&add=" + Long.MAX_VALUE)
        .assertSays(409, "give 9223372036854775812, which is above");
    SERVERS.client("PUT /kv/default/n", "five");
    patch("add=1").assertSays(409, ":not-a-number");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "add=abc                 | add takes a whole number from -9223372036854775808 to",
        "add                     | add takes a whole number",
        "add=1.5                 | add takes a whole number",
        "add=%D9%A1              | add takes a whole number",
        "add=9223372036854775808 | add takes a whole number",
        "add=1&max=              | max takes a whole number",
        "add=1&min=3&max=2       | min may not be above max",
        "add=1&ttl=0s            | ttl takes a duration",
        "ttl=1m&max=2            | max is a bound of add"
      })
  void aBadQueryIsRefused(String query, String why) throws IOException {
    patch(query).assertSays(400, why);
    assertNull(STORE.lastCommand);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "``                         | An add needs by",
        ",'by':1.5                  | by must be a whole number",
        ",'by':9007199254740992.0 | by must be a whole number",
        ",'by':1e-999999999 | by must be a whole number",
        ",'by':1e99999999999 | by must be a whole number",
        ",'by':'x'                  | by takes a whole number",
        ",'by':9223372036854775808  | by takes a whole number",
        ",'by':1,'min':3,'max':2    | min may not be above max",
        ",'by':1,'value':'1'        | An add takes no value"
      })
  void aBadLineIsRefused(String members, String why) throws IOException {
    batch(false, members).assertSays(400, "Line 1: " + why);
    assertNull(STORE.lastCommand);
  }
}
