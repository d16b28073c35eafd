package dev.kvorum.kvnode.http;

import static dev.kvorum.kvnode.Utf8.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.GoldenFiles;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.common.HttpLimits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The lines that a batch takes, and their answers. */
class BatchOverHttpTest {

  @AutoClose private static final TestServers SERVERS = new TestServers();
  private static final String PUT = "{\"key\":\"a\",\"value\":\"x\"}\n";
  private static final String EMPTY = "{\"lines\":0,\"failed\":0}\n";

  @BeforeEach
  void fill() {
    SERVERS.store.rows.clear();
    SERVERS.store.version = 6;
    SERVERS.store.rows.put(bytes("old"), new FakeStore.Row(bytes("before"), 5));
  }

  private static Response batch(String body) throws IOException {
    return send("POST /kv/default", bytes(body));
  }

  private static Response send(String head, byte[] body) throws IOException {
    return RawConnection.once(SERVERS.servers.clientPort(), TestServers.versioned(head), body);
  }

  private static String value(String key) {
    return new String(SERVERS.store.rows.get(bytes(key)).value(), StandardCharsets.UTF_8);
  }

  @Test
  void answersAreLinesInTheGoldenForm() throws IOException {
    Response response =
        batch(
            """
            {"key":"a","value":"Ada"}
            {"op":"put","key":"a","value":"Eve","ifMatch":"\\"7\\""}
            {"op":"get","key":"a"}
            {"op":"get","key":"a","ifNoneMatch":"\\"8\\""}
            {"op":"get","key":"nothing"}
            {"op":"check","key":"a","ifMatch":"\\"8\\""}
            {"op":"check","key":"a","ifNoneMatch":"*"}
            {"op":"check","key":"nothing","ifNoneMatch":"*"}
            {"op":"put","key":"a","value":"Bob","ifNoneMatch":"*"}
            {"op":"delete","key":"a"}
            {"op":"delete","key":"a"}
            """);
    Response bytes =
        batch(
            """
            {"key64":"_w","value64":"AIA"}
            {"op":"get","key64":"_w"}
            {"key":"a","value":"x","ttl":"30s"}
            {"key":"a","value":"x","ttlMs":30000}
            {"op":"touch","key":"old","ttl":"30s"}
            """);
    assertEquals(200, response.status(), response::text);
    assertEquals("application/x-ndjson; charset=utf-8", response.header("content-type"));
    GoldenFiles.HTTP.check("batch.ndjson", response.text() + bytes.text());
  }

  @Test
  void linesOfARangeAreTakenAsPuts() throws IOException {
    SERVERS.store.rows.put(new byte[] {(byte) 0xff, 0}, new FakeStore.Row(bytes("\"\n"), 6));
    SERVERS.store.rows.put(bytes("naïve"), new FakeStore.Row(new byte[] {0, (byte) 0x80}, 7));
    byte[] exported = SERVERS.client("GET /kv/default").body();
    SERVERS.store.rows.clear();
    Response response = send("POST /kv/default", exported);
    assertTrue(response.text().endsWith("{\"lines\":3,\"failed\":0}\n"), response::text);
    assertEquals("before", value("old"));
    assertArrayEquals(bytes("\"\n"), SERVERS.store.rows.get(new byte[] {(byte) 0xff, 0}).value());
    assertArrayEquals(new byte[] {0, (byte) 0x80}, SERVERS.store.rows.get(bytes("naïve")).value());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'key':'old','value':'x','ifMatch':'~5~'}          | 200",
        "{'key':'old','value':'x','ifMatch':'~4~, ~5~'}     | 200",
        "{'key':'old','value':'x','ifMatch':'~4~'}          | 412",
        "{'key':'old','value':'x','ifMatch':'W/~5~'}        | 412",
        "{'key':'old','value':'x','ifMatch':'*'}            | 200",
        "{'key':'new','value':'x','ifMatch':'*'}            | 412",
        "{'key':'new','value':'x','ifNoneMatch':'*'}        | 201",
        "{'key':'old','value':'x','ifNoneMatch':'~5~'}      | 412",
        "{'key':'old','value':'x','ifNoneMatch':'~4~'}      | 200",
        "{'op':'delete','key':'old','ifMatch':'~5~'}        | 204",
        "{'op':'get','key':'old','ifMatch':'~4~'}           | 412",
        "{'op':'get','key':'old','ifNoneMatch':'W/~5~'}     | 304",
        "{'op':'check','key':'new','ifMatch':'*'}           | 412",
        "{'op':'check','key':'old','ifNoneMatch':'~5~'}     | 412",
        "{'op':'check','key':'old','ifNoneMatch':'~4~'}     | 200"
      })
  void conditionsMeanWhatTheHeadersMean(String line, int status) throws IOException {
    String json = line.replace("~", "\\\"").replace('\'', '"');
    Response response = batch(json);
    assertTrue(response.text().startsWith("{\"status\":" + status), response::text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'key':'b','vale':'x'}                            | did you mean 'value'?",
        "{'key':'b','value':'x','ifmatch':'*'}             | did you mean 'ifMatch'?",
        "{'op':'gte','key':'b'}                            | did you mean 'get'?",
        "{'op':'get','key':'b','value':'x'}                | A get takes no value",
        "{'op':'delete','key':'b','etag':'~1~'}            | A delete takes no etag",
        "{'op':'check','key':'b'}                          | needs ifMatch or ifNoneMatch",
        "{'key':'b'}                                       | needs value or value64",
        "{'value':'x'}                                     | has no key",
        "{'key':'','value':'x'}                            | The key is empty",
        "{'key':'b','value':'x','key':'c'}                 | key is given twice",
        "{'key':'b','key64':'Yg','value':'x'}              | give one of them",
        "{'key':'b','value':'x','ifMatch':'*','ifNoneMatch':'*'} | give one of them",
        "{'key':'b','value':5}                             | value must be a string",
        "{'key':'b','value':null}                          | value must be a string",
        "{'key':'b','value':{'c':1}}                       | value must be a string",
        "{'key':'b','value':'x','ifMatch':'7'}             | in their quotes",
        "{'key':'b','value64':'*'}                         | takes base64url",
        "{'key':'b','value':'~ud800'}                      | half a surrogate pair",
        "{'key':'b','value':'x~udc00'}                     | half a surrogate pair",
        "{'key':'b','value':'x'} {'key':'c','value':'x'}   | one object in each line",
        "{'key':'b','value':'x'                            | not JSON",
        "{key:'b','value':'x'}                             | not JSON",
        "{'key':'b','value':'x',}                          | not JSON",
        "[{'key':'b','value':'x'}]                         | A line is an object",
        "5                                                 | A line is an object",
        "{'cursor':'AQAAAWIAALtG8gs'}                      | more keys"
      })
  void aBadLineIsNamedAndNothingIsDone(String line, String why) throws IOException {
    String json = line.replace("~u", "\\u").replace("~", "\\\"").replace('\'', '"');
    assertRefused(bytes(PUT + "\n" + json + "\n" + PUT), "Line 3: ", why);
  }

  private static void assertRefused(byte[] body, String line, String why) throws IOException {
    Response response = send("POST /kv/default", body);
    response.assertSays(400, "urn:kvorum:problem:bad-body");
    assertTrue(response.text().contains(line), response::text);
    assertTrue(response.text().contains(why), response::text);
    assertTrue(response.body().length < 1000, "it repeats what was sent");
    assertEquals(1, SERVERS.store.rows.size(), "something was done");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"key\":\"b\",\"value\":%s", "%s", "{\"op\":\"get\",\"key\":%s}"})
  void deepNestingAndHugeNumbersAreBadLines(String line) throws IOException {
    assertRefused(bytes(PUT + line.formatted("[".repeat(100_000))), "Line 2: ", "");
    assertRefused(bytes(PUT + line.formatted("{\"a\":".repeat(100_000))), "Line 2: ", "");
    assertRefused(bytes(PUT + line.formatted("9".repeat(1_000_000))), "Line 2: ", "");
    assertRefused(
        bytes(PUT + "{\"key\":\"b\",\"" + "v".repeat(1_000_000) + "\":1}"), "Line 2: ", "");
  }

  /** Each would be stored as other bytes, or be taken for another encoding. */
  @ParameterizedTest
  @ValueSource(strings = {"ff", "c0af", "eda080", "f4908080", "c3"})
  void bytesThatAreNotUtf8AreRefused(String hex) throws IOException {
    var body = new ByteArrayOutputStream();
    body.writeBytes(bytes(PUT + "{\"key\":\"b\",\"value\":\""));
    body.writeBytes(HexFormat.of().parseHex(hex));
    body.writeBytes(bytes("\"}\n" + PUT));
    assertRefused(body.toByteArray(), "Line 2: ", "not UTF-8");
  }

  @Test
  void aBodyInUtf16IsRefused() throws IOException {
    assertRefused(PUT.getBytes(StandardCharsets.UTF_16LE), "Line 1: ", "");
    assertRefused(PUT.getBytes(StandardCharsets.UTF_16), "Line 1: ", "not UTF-8");
  }

  @Test
  void blankLinesLineEndsOfWindowsAndAByteOrderMarkAreSkipped() throws IOException {
    Response response =
        batch("\uFEFF" + PUT.strip() + "\r\n\r\n \t\n\n  " + PUT.strip() + " \r\n\r\n");
    assertEquals(
        """
        {"status":201,"etag":"\\"7\\""}
        {"status":200,"etag":"\\"8\\""}
        {"lines":2,"failed":0}
        """,
        response.text());
    assertEquals(EMPTY, batch("").text());
    assertEquals(EMPTY, batch("\n\r\n").text());
    assertEquals(EMPTY, batch("\uFEFF").text());
  }

  @Test
  void keysAndValuesHaveTheirUsualLimits() throws IOException {
    String key = "k".repeat(1024);
    String value = "v".repeat(1 << 20);
    String line = "{\"key\":\"%s\",\"value\":\"%s\"}\n";
    assertTrue(batch(line.formatted(key, value)).text().startsWith("{\"status\":201"));
    SERVERS.store.rows.remove(bytes(key));
    assertRefused(bytes(line.formatted(key + "k", "")), "Line 1: ", "1025 bytes; at most 1024");
    assertRefused(bytes(PUT + line.formatted("b", value + "v")), "Line 2: ", "at most 1048576");
  }

  @Test
  void aBatchHasALimitOfLines() throws IOException {
    String most = numbered(HttpLimits.BATCH_LINES_MAX);
    Response response = batch(most + "\n\n");
    assertTrue(response.text().endsWith("{\"lines\":65536,\"failed\":0}\n"));
    SERVERS.store.rows.clear();
    Response refused = batch(most + PUT);
    refused.assertSays(413, "at most 65536 lines");
    assertTrue(SERVERS.store.rows.isEmpty());
  }

  private static String numbered(int lines) {
    return IntStream.range(0, lines)
        .mapToObj(i -> "{\"key\":\"%d\",\"value\":\"\"}\n".formatted(i))
        .collect(Collectors.joining());
  }

  @Test
  void aBatchHasALimitOfBytes() throws IOException {
    String blanks = " ".repeat(HttpLimits.BATCH_BYTES_MAX - PUT.length());
    assertEquals(200, batch(blanks + PUT).status());
    String head =
        "POST /kv/default HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: "
            + (HttpLimits.BATCH_BYTES_MAX + 1);
    Response refused = RawConnection.once(SERVERS.servers.clientPort(), head);
    refused.assertSays(413, "8388609 bytes; at most 8388608");
  }

  @Test
  void aBatchInChunksIsToldItsOwnLimit() throws IOException {
    try (var connection = SERVERS.connect()) {
      connection.send(
          RawConnection.latin1(
              "POST /kv/default HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n%x\r\n"
                  .formatted(HttpLimits.DISCARD_BYTES_MAX + 1)));
      Response refused = connection.read();
      refused.assertSays(413, "a batch 8388608");
    }
  }

  @Test
  void unsupportedBatchParametersAndHeadersAreRejected() throws IOException {
    assertProblem(400, "bad-parameter", "POST /kv/default?atomic=yes");
    assertProblem(400, "bad-parameter", "POST /kv/default?atomc=true");
    assertProblem(400, "bad-parameter", "POST /kv/default?timeout=61s");
    assertProblem(400, "bad-header", "POST /kv/default\r\nIdempotency-Key: a");
    assertProblem(400, "bad-header", "POST /kv/default\r\nIf-Match: *");
    assertProblem(400, "bad-header", "POST /kv/default\r\nIf-None-Match: *");
    assertEquals(1, SERVERS.store.rows.size());
    assertEquals(200, send("POST /kv/default?atomic=false&timeout=60s", bytes(PUT)).status());
  }

  private static void assertProblem(int status, String type, String head) throws IOException {
    Response response = send(head, bytes(PUT));
    response.assertSays(status, "urn:kvorum:problem:" + type);
  }

  @Test
  void linesForAKeyspaceThatIsNotThereSaySo() throws IOException {
    String answer = send("POST /kv/nowhere", bytes(PUT)).text();
    assertTrue(
        answer.startsWith("{\"status\":404,\"type\":\"urn:kvorum:problem:keyspace-not-found"));
    assertTrue(answer.endsWith("{\"lines\":1,\"failed\":1}\n"), answer);
  }

  @Test
  void batchesAreAKindOfRequestInTheMetrics() throws IOException {
    batch(PUT);
    String metrics = SERVERS.admin("GET /metrics").text();
    String counted =
        "kvorum_http_request_duration_seconds_count{operation=\"batch\",outcome=\"ok\",}";
    assertTrue(metrics.contains(counted), metrics);
    assertFalse(metrics.contains(counted + " 0.0"));
  }
}
