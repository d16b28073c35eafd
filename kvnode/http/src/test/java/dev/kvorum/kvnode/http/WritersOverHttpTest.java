package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.command.WriterId;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The parameter {@code writer}. */
class WritersOverHttpTest {

  @AutoClose private static final TestServers SERVERS = new TestServers();
  private static final FakeStore STORE = SERVERS.store;
  private static final String ID = "AAAAAAAAAAH__________g";
  private static final String WRITER = "writer=" + ID + ".9223372036854775807";
  private static final Optional<WriterRequest> REQUEST =
      Optional.of(new WriterRequest(new WriterId(1, -2), Long.MAX_VALUE));
  private static final String PUT = "{'key':'a','value':'x'}\n";
  private static final List<String> WRITES =
      List.of(
          "PUT /kv/default/a?",
          "PATCH /kv/default/a?ttl=1m&",
          "PATCH /kv/default/a?add=1&",
          "DELETE /kv/default/a?",
          "POST /kv/default?atomic=true&",
          "POST /kv/default?");

  @BeforeEach
  void reset() {

    STORE.rows.clear();
    STORE.groups.clear();
    STORE.lastCommand = null;
    STORE.writes = Optional.empty();
    STORE.isLeaderless = false;
  }

  private static Response send(String head) throws IOException {
    return SERVERS.client(
        head, head.startsWith("POST") ? "{\"op\":\"touch\",\"key\":\"a\",\"ttl\":\"1m\"}" : "");
  }

  private static Response batch(String lines) throws IOException {
    return SERVERS.client("POST /kv/default?" + WRITER, lines.replace('\'', '"'));
  }

  private static void assertRefused(int status, String why, Response response) {
    response.assertSays(status, why);
    assertNull(STORE.lastCommand);
  }

  @Test
  void everyWriteCarriesItToTheStore() throws IOException {
    for (String write : WRITES) {
      STORE.lastCommand = null;
      send(write + WRITER);
      assertEquals(REQUEST, STORE.lastCommand.requestId(), write);
    }
  }

  @Test
  void aGroupCarriesItForItsLinesAndALargeLineForItself() throws IOException {
    batch(PUT + "{'op':'add','key':'b','by':1}\n{'op':'delete','key':'c'}");
    assertEquals(
        List.of(REQUEST, REQUEST, REQUEST), STORE.groups.stream().map(WriteGroup::writer).toList());
    batch("{'key':'a','ttl':'1s','value':'" + "x".repeat(300_000) + "'}");
    assertEquals(REQUEST, STORE.lastCommand.requestId());
    assertEquals(1000, ((Command.Put) STORE.lastCommand).ttlMillis().orElseThrow());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ID,
        ID + ".0",
        ID + ".-1",
        ID + ".1.1",
        ID + ".9223372036854775808",
        ID + "==.1",
        "short.1",
        "AAAAAAAAAAH__________h.1"
      })
  void aMalformedOneIsRefused(String writer) throws IOException {
    for (String write : WRITES) {
      assertRefused(400, "writer takes ID.N", send(write + "writer=" + writer));
    }
  }

  @Test
  void itTakesNoIdempotencyKeyAndNoSeveralEtags() throws IOException {
    for (String write : WRITES) {
      assertRefused(400, "Idempotency-Key", send(write + WRITER + "\r\nIdempotency-Key: k"));
    }
    for (String write : WRITES.subList(0, 4)) {
      assertRefused(400, "one version", send(write + WRITER + "\r\nIf-Match: \"1\", \"2\""));
    }
    assertRefused(
        400,
        "Line 2: With a writer, ifMatch takes one",
        batch(PUT + "{'op':'delete','key':'b','ifNoneMatch':'\\'1\\''}"));
  }

  @Test
  void aBatchHasUpTo256LinesWithDifferentKeys() throws IOException {
    String most =
        IntStream.range(0, 256)
            .mapToObj(i -> "{'key':'k" + i + "','value':''}\n")
            .collect(Collectors.joining());
    assertRefused(413, "at most 256 lines", batch(most + PUT));
    assertRefused(
        400, "Line 2: An earlier line has the same key", batch(PUT + "{'op':'get','key64':'YQ'}"));
    assertTrue(batch(most).text().endsWith("{\"lines\":256,\"failed\":0}\n"));
  }

  @Test
  void whereWritersAreNotTakenTheWholeBatchIsRefused() throws IOException {
    STORE.isLeaderless = true;
    assertRefused(400, "needs-raft", batch(PUT));
  }

  @Test
  void aSupersededWriteMayHaveBeenApplied() throws IOException {
    STORE.writes = Optional.of(Outcome.Superseded::new);
    for (String write : WRITES.subList(0, 5)) {
      Response late = send(write + WRITER);
      assertEquals(409, late.status(), write);
      assertEquals("unknown", late.header("kvorum-outcome"), write);
    }
    String line =
        "{\"status\":409,\"outcome\":\"unknown\",\"type\":\"urn:kvorum:problem:superseded";
    assertTrue(batch(PUT).text().startsWith(line));
  }
}
