package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code If-Match} and {@code If-None-Match} (RFC 9110 §13); the key has version 1. */
class ConditionalRequestsTest {

  @AutoClose private static final TestServers SERVERS = new TestServers();
  private static final FakeStore STORE = SERVERS.store;

  @BeforeEach
  void fill() throws IOException {
    STORE.rows.clear();
    STORE.version = 0;
    STORE.writes = Optional.empty();
    SERVERS.client("PUT /kv/default/a", "v");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\"\"",
        "\"2\"",
        "\"01\"",
        "\"1-gzip\"",
        "W/\"1-gzip\", \"x,\", \"1x\"",
        "\"686897696a7c876b7e\"",
        "\"18446744073709551617\"",
        "1",
        "\"1",
        "w/\"1\"",
        "",
        ", ,",
        "\"2\"\r\nIf-None-Match: \"3\""
      })
  void aTagThatDoesNotMatchIsAnsweredWithTheValue(String tags) throws IOException {
    Response got = SERVERS.client("GET /kv/default/a\r\nIf-None-Match: " + tags);
    assertEquals(200, got.status(), got::text);
    assertEquals("v", got.text());
    assertEquals(200, SERVERS.client("HEAD /kv/default/a\r\nIf-None-Match: " + tags).status());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "*",
        "\"1\"",
        "W/\"1\"",
        "\"0\", \"1\"",
        "\"1\",\"2\"",
        "\"2\" , W/\"1\"",
        ",, \"1\" ,",
        "\"a,b\", \"1\"",
        "nonsense, \"1\"",
        "\"2\"\r\nIf-None-Match: \"1\""
      })
  void aTagThatMatchesSparesTheValue(String tags) throws IOException {
    for (String method : List.of("GET", "HEAD")) {
      Response got = SERVERS.client(method + " /kv/default/a\r\nIf-None-Match: " + tags);
      assertEquals(304, got.status(), got::text);
      assertEquals("\"1\"", got.header("etag"));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "*              | 200",
        "\"1\"          | 200",
        "\"3\", \"1\"   | 200",
        "W/\"1\"        | 412",
        "\"2\"          | 412",
        "\"x\"          | 412",
        "1              | 400"
      })
  void aReadMayDemandAVersion(String tags, int status) throws IOException {
    Response got = SERVERS.client("GET /kv/default/a\r\nIf-Match: " + tags);
    assertEquals(status, got.status(), got::text);
    assertEquals(status == 400 ? "" : "\"1\"", got.header("etag"));
    assertEquals(
        status == 400 ? 400 : 404,
        SERVERS.client("GET /kv/default/b\r\nIf-Match: " + tags).status());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"\"\"", "\"x\"", "\"-1\"", "\"+1\"", "W/\"1\"", "\"1-gzip\", W/\"1\"", "\"0\""})
  void aTagThatNoKeyHasChangesNothing(String tags) throws IOException {
    for (String method : List.of("PUT", "DELETE")) {
      Response refused = SERVERS.client(method + " /kv/default/a\r\nIf-Match: " + tags, "new");
      assertEquals(412, refused.status(), refused::text);
      assertEquals("\"1\"", refused.header("etag"));
    }
    assertEquals("v", SERVERS.client("GET /kv/default/a").text());
  }

  @Test
  void aTagThatAProxyHasWeakenedIsExplained() throws IOException {
    Response refused = SERVERS.client("PUT /kv/default/a\r\nIf-Match: W/\"1\"", "new");
    assertTrue(refused.text().contains("without W/"), refused::text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "If-Match: \"7\", \"1\"        | 200 | 412",
        "If-Match: \"1\", \"7\", \"x\" | 200 | 412",
        "If-Match: \"7\", \"8\"        | 412 | 412",
        "If-None-Match: \"7\"          | 200 | 201",
        "If-None-Match: \"x\"          | 200 | 201",
        "If-None-Match: \"\"           | 200 | 201",
        "If-None-Match: \"1\"          | 412 | 201",
        "If-None-Match: W/\"1\"        | 412 | 201",
        "If-None-Match: \"7\", \"1\"   | 412 | 201",
        "If-None-Match: *              | 412 | 201"
      })
  void aWriteIsMadeOfTheVersionsThatItAllows(String condition, int there, int absent)
      throws IOException {
    assertEquals(there, SERVERS.client("PUT /kv/default/a\r\n" + condition, "new").status());
    assertEquals(absent, SERVERS.client("PUT /kv/default/b\r\n" + condition, "new").status());
  }

  @Test
  void aWriteGoesByTheVersionThatTheKeyHasWhenItIsMade() throws IOException {
    var outcomes =
        List.of(
                new Outcome.PreconditionFailed(OptionalLong.of(5)),
                new Outcome.PreconditionFailed(OptionalLong.of(7)),
                new Outcome.Replaced(8))
            .iterator();
    STORE.writes = Optional.of(outcomes::next);
    Response put = SERVERS.client("PUT /kv/default/a\r\nIf-Match: \"5\", \"7\", \"9\"", "new");
    assertEquals(200, put.status());
    assertEquals(new Condition.VersionIs(7), STORE.lastCondition());
  }

  @Test
  void aWriteThatOthersAreAlwaysBeforeIsGivenUpInTime() throws IOException {
    var versions = new AtomicLong(1);
    STORE.writes =
        Optional.of(
            () -> new Outcome.PreconditionFailed(OptionalLong.of(versions.incrementAndGet())));
    SERVERS
        .client("PUT /kv/default/a?timeout=20ms\r\nIf-None-Match: \"1\"", "new")
        .assertSays(503, "Nothing was done");
  }
}
