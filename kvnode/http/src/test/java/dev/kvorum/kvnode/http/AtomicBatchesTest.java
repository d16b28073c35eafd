package dev.kvorum.kvnode.http;

import static dev.kvorum.kvnode.Utf8.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.GoldenFiles;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Batches whose lines are carried out together or not at all. */
class AtomicBatchesTest {

  @AutoClose private static final TestServers SERVERS = new TestServers();
  private static final String TWO_PARTITIONS =
      """
      {"key":"a","value":"x"}

      {"key":"b","value":"y"}
      """;

  @BeforeEach
  void fill() {
    SERVERS.store.rows.clear();
    SERVERS.store.writes = Optional.empty();
    SERVERS.store.version = 6;
    SERVERS.store.rows.put(bytes("{u7}/mail"), new FakeStore.Row(bytes("a@example.org"), 5));
  }

  private static Response batch(String more, String body) throws IOException {
    return SERVERS.client("POST /kv/default?atomic=true" + more, body);
  }

  @Test
  void answersAreLinesInTheGoldenForm() throws IOException {
    Response committed =
        batch(
            "",
            """
            {"key":"{u7}/name","value":"Ada","ifNoneMatch":"*"}
            {"op":"get","key":"{u7}/mail"}
            {"op":"check","key":"{u7}/mail","ifMatch":"\\"5\\""}
            {"op":"touch","key":"{u7}/mail","ttl":"30s"}
            {"op":"delete","key":"{u7}/old"}
            """);
    Response refused =
        batch(
            "",
            """
            {"key":"{u7}/name","value":"Eve"}
            {"op":"check","key":"{u7}/mail","ifMatch":"\\"4\\""}
            """);
    assertEquals(200, committed.status(), committed::text);
    assertEquals(412, refused.status(), refused::text);
    assertEquals("application/x-ndjson; charset=utf-8", refused.header("content-type"));
    GoldenFiles.HTTP.check("atomic-batch.ndjson", committed.text() + refused.text());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'op':'delete','key':'a'}                     | bad-body | writes the same key",
        "{'op':'get','key':'a','ifMatch':'*'}          | bad-body | write a check beside it",
        "{'op':'check','key':'a','ifMatch':'~1~, ~2~'} | bad-body | takes one ETag or *",
        "{'op':'check','key':'a','ifNoneMatch':'~2~'}  | bad-body | takes one ETag or *",
        "{'op':'delete','key':'b','ifDeadline':'7'}    | bad-body | beside its ETag",
        "{'op':'check','key':'a','ifMatch':'*','ifDeadline':'7'} | bad-body | beside its ETag",
        "{'op':'check','key':'a','ifMatch':'~1~','ifDeadline':'1h'} | bad-body | Kvorum-Deadline",
        "{'op':'check','key':'a'}                      | bad-body | needs ifMatch or ifNoneMatch"
      })
  void aLineThatDoesNotFitIsNamedAndNothingIsDone(String line, String type, String why)
      throws IOException {
    String json = line.replace("~", "\\\"").replace('\'', '"');
    Response refused = batch("", "\n{\"key\":\"a\",\"value\":\"x\"}\n\n" + json);
    refused.assertSays(400, ":" + type + "\"");
    assertTrue(refused.text().contains("Line 4: "), refused::text);
    assertTrue(refused.text().contains(why), refused::text);
    assertEquals(1, SERVERS.store.rows.size());
  }

  @Test
  void keysOfSeveralPartitionsReachTheStoreAsOneTransaction() throws IOException {
    assertEquals(200, batch("", TWO_PARTITIONS).status());
    var sent = (Transaction) SERVERS.store.lastCommand;
    assertEquals(2, sent.operations().size());
    assertFalse(sent.isInOnePartition());
  }

  @Test
  void aKeyThatStaysLockedIsARefusal() throws IOException {
    SERVERS.store.writes = Optional.of(Outcome.Locked::new);
    Response refused = batch("", TWO_PARTITIONS);
    refused.assertSays(503, ":in-transaction\"");
    assertEquals("1", refused.header("retry-after"));
  }

  @Test
  void itHasLimitsOfItsOwn() throws IOException {
    String get = "{\"op\":\"get\",\"key\":\"a\"}\n";
    assertEquals(200, batch("", get.repeat(512)).status());
    Response lines = batch("", get.repeat(513));
    lines.assertSays(413, "at most 512 lines");
    Response large = batch("", " ".repeat(1 << 20) + get);
    large.assertSays(413, "at most 1048576 are allowed");
  }

  @Test
  void anIdempotencyKeyReachesTheStore() throws IOException {
    String put = "{\"key\":\"a\",\"value\":\"x\"}";
    assertEquals(200, batch("\r\nIdempotency-Key: order-17", put).status());
    var sent = (Transaction) SERVERS.store.lastCommand;
    assertEquals(
        "order-17",
        new String(
            ((IdempotencyKey) sent.requestId().orElseThrow()).bytes(), StandardCharsets.UTF_8));
    assertEquals(400, batch("\r\nIf-Match: *", put).status());
  }

  @Test
  void anUnknownOutcomeAndARefusalAreThoseOfTheWholeBatch() throws IOException {
    String put = "{\"key\":\"a\",\"value\":\"x\"}";
    SERVERS.store.writes = Optional.of(Outcome.Unknown::new);
    Response unknown = batch("", put);
    assertEquals(504, unknown.status());
    assertEquals("unknown", unknown.header("kvorum-outcome"));
    SERVERS.store.writes = Optional.of(Outcome.FeatureNotEnabled::new);
    assertEquals(501, batch("", put).status());
    SERVERS.store.writes =
        Optional.of(
            () -> {
              throw new IllegalStateException("on purpose");
            });
    assertEquals("unknown", batch("", put).header("kvorum-outcome"));
  }

  @Test
  void aBatchWithoutLinesIsNoWrite() throws IOException {
    SERVERS.store.writes = Optional.of(() -> new Outcome.Busy(Limit.REPLICA_QUEUE));
    assertEquals("{\"lines\":0,\"failed\":0}\n", batch("", "\n\n").text());
  }

  @Test
  void otherBatchesTakeNoDeadline() throws IOException {
    Response response =
        SERVERS.client(
            "POST /kv/default",
            "{\"op\":\"delete\",\"key\":\"a\",\"ifMatch\":\"\\\"5\\\"\",\"ifDeadline\":\"7\"}");

    assertTrue(response.text().contains("ifDeadline needs atomic=true"), response::text);
  }
}
