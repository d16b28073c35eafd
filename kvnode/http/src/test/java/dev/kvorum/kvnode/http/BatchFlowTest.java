package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.http.metrics.Metrics;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When the lines of a batch begin and are answered. */
class BatchFlowTest {

  private static final Duration LONG = Duration.ofSeconds(60);
  private static final Outcome CREATED = new Outcome.Created(1);

  private final HeldStore store = new HeldStore();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private HttpServers servers = start(HttpLimits.DEFAULT.requests());

  private HttpServers start(HttpLimits.Concurrency requests) {
    var node = new FakeNode();
    var cluster = new FakeCluster();
    HttpLimits usual = HttpLimits.DEFAULT;
    var limits =
        new HttpLimits(
            usual.keyBytesMax(),
            usual.valueBytesMax(),
            usual.scanRowsMax(),
            requests,
            usual.timeouts());
    return HttpServers.start(
        HttpOptions.onAnyPort().with(limits),
        store,
        node,
        cluster.control,
        new Metrics(node, cluster.control));
  }

  private void restart(HttpLimits.Concurrency requests) {
    servers.close();
    servers = start(requests);
  }

  @AfterEach
  void close() {
    servers.close();
    threads.close();
  }

  /**
   * @param puts such as {@code a=1}
   */
  private Future<Response> batch(String... puts) {
    return threads.submit(
        () ->
            RawConnection.once(
                servers.clientPort(),
                "POST /kv/default HTTP/1.1",
                RawConnection.latin1(body(puts))));
  }

  private static String body(String... puts) {
    var body = new StringBuilder();
    for (String put : puts) {
      String[] parts = put.split("=");
      body.append("{\"key\":\"%s\",\"value\":\"%s\"}\n".formatted(parts[0], parts[1]));
    }
    return body.toString();
  }

  private static String[] numbered(int puts) {
    return IntStream.range(0, puts).mapToObj(i -> i + "=x").toArray(String[]::new);
  }

  @Test
  void answersComeWhileOtherLinesAreUnderWay() throws Exception {
    try (var connection = new RawConnection(servers.clientPort())) {
      byte[] body = RawConnection.latin1(body("a=1", "b=1"));
      connection.send(
          RawConnection.latin1(
              "POST /kv/default HTTP/1.1\r\nHost: a\r\nContent-Length: "
                  + body.length
                  + "\r\n\r\n"),
          body);
      store.end("a=1", CREATED);
      while (!connection.line().isEmpty()) {
        // the status and the headers
      }
      String first = new String(connection.chunk(), StandardCharsets.UTF_8);
      assertEquals("{\"status\":201,\"etag\":\"\\\"1\\\"\"}\n", first);
      store.end("b=1", CREATED);
    }
  }

  @Test
  void linesOfOneKeyAreCarriedOutInOrderAndOthersPassThem() throws Exception {
    Future<Response> answer = batch("a=1", "a=2", "a=3", "b=1");
    assertEquals(Set.of("a=1", "b=1"), Set.of(store.next(), store.next()));
    store.end("b=1", CREATED);
    store.end("a=1", CREATED);
    assertEquals("a=2", store.next());
    store.end("a=2", new Outcome.Busy(Limit.REPLICA_QUEUE)); // certain: it is not applied later
    assertEquals("a=3", store.next());
    store.end("a=3", CREATED);
    assertEquals("201 503 201 201", statuses(answer.get()));
  }

  @Test
  void afterAnUnknownOutcomeNoLaterLineOfTheKeyIsCarriedOut() throws Exception {
    Future<Response> answer = batch("a=1", "a=2", "b=1", "a=3");
    store.end("b=1", CREATED);
    store.end("a=1", new Outcome.Unknown());
    assertEquals("504 503 201 503", statuses(answer.get()));
    assertTrue(answer.get().text().startsWith("{\"status\":504,\"outcome\":\"unknown\"}\n"));
    assertTrue(answer.get().text().endsWith("{\"lines\":4,\"failed\":3}\n"));
    assertEquals(Set.of("a=1", "b=1"), Set.of(store.next(), store.next()));
    assertTrue(store.begun.isEmpty(), "a later line was sent");
  }

  @Test
  void aFaultOfTheNodeLeavesAWriteUnknown() throws Exception {
    Future<Response> answer = batch("a=1", "a=2", "b=1");
    store.fail("a=1", new IllegalStateException("a fault that this test makes"));
    store.end("b=1", CREATED);
    assertEquals("500 503 201", statuses(answer.get()));
    assertTrue(answer.get().text().startsWith("{\"status\":500,\"outcome\":\"unknown\","));
  }

  @Test
  void upTo256LinesAreUnderWay() throws Exception {
    Future<Response> answer = batch(numbered(600));
    for (int i = 0; i < 600; i++) {
      String begun = store.next();
      if (i >= 255) {
        store.end((i - 255) + "=x", CREATED);
      }
      assertEquals("x", begun.split("=")[1]);
    }
    IntStream.range(345, 600).forEach(i -> store.end(i + "=x", CREATED));
    assertTrue(answer.get().text().endsWith("{\"lines\":600,\"failed\":0}\n"));
    assertEquals(256, store.mostUnderWay());
  }

  @Test
  void linesNotStartedBeforeTheDeadlineAreNotExecuted() throws Exception {
    Future<Response> answer =
        threads.submit(
            () ->
                RawConnection.once(
                    servers.clientPort(),
                    "POST /kv/default?timeout=300ms HTTP/1.1",
                    RawConnection.latin1(body("a=1", "a=2", "b=1"))));
    assertEquals(Set.of("a=1", "b=1"), Set.of(store.next(), store.next()));
    store.awaitDeadline();
    store.end("a=1", CREATED);
    store.end("b=1", CREATED);
    assertEquals("201 503 201", statuses(answer.get()));
    assertTrue(answer.get().text().contains("\"limit\":\"batch-time\""));
    assertTrue(store.begun.isEmpty());
  }

  @Test
  void noLineBeginsAfterTheClientHasLeft() throws Exception {
    int lines = 50_000;
    byte[] body = RawConnection.latin1(body(numbered(lines)));
    try (var connection = new RawConnection(servers.clientPort())) {
      connection.send(
          RawConnection.latin1(
              "POST /kv/default HTTP/1.1\r\nHost: a\r\nContent-Length: "
                  + body.length
                  + "\r\n\r\n"),
          body);
      store.next();
      connection.reset();
    }
    store.endAll(CREATED);
    assertEquals(0, servers.drain(LONG).cutOff());
    assertTrue(store.begun.size() < lines / 2, () -> store.begun.size() + " lines began");
  }

  @Test
  void aStoppingNodeEndsTheBatchesThatItHas() throws Exception {
    Future<Response> answer = batch("a=1", "a=2");
    store.next();
    Future<HttpServers.Drained> drain = threads.submit(() -> servers.drain(LONG));
    store.end("a=1", CREATED);
    store.end("a=2", CREATED);
    assertEquals("201 201", statuses(answer.get()));
    assertEquals(0, drain.get().cutOff());
  }

  @Test
  void aBatchThatIsCutOffHasNoLastLine() throws Exception {
    Future<Response> answer = batch("a=1", "a=2");
    store.next();
    assertEquals(1, servers.drain(Duration.ofMillis(50)).cutOff());
    assertThrows(Exception.class, answer::get);
    assertTrue(store.begun.isEmpty(), "a line began after the end");
  }

  /** Each batch gets on, if only line by line, while others have the room. */
  @Test
  void aBatchWithoutRoomIsCarriedOutLineByLine() throws Exception {
    restart(new HttpLimits.Concurrency(100, 4, 1 << 20)); // two lines under way
    Future<Response> first = batch("a=1", "b=1");
    Set<String> begun = Set.of(store.next(), store.next());
    assertEquals(Set.of("a=1", "b=1"), begun);
    Future<Response> second = batch("c=1", "d=1");
    assertEquals("c=1", store.next());
    store.end("c=1", CREATED);
    assertEquals("d=1", store.next());
    store.end("d=1", CREATED);
    assertEquals("201 201", statuses(second.get()));
    store.end("a=1", CREATED);
    store.end("b=1", CREATED);
    assertEquals("201 201", statuses(first.get()));
  }

  /** Single requests have memory of their own. */
  @Test
  void batchesAreRefusedWhileOthersTakeTheMemory() throws Exception {
    restart(new HttpLimits.Concurrency(100, 100, 100_000));
    Future<Response> held = batch(numbered(900));
    store.next();
    String more = "POST /kv/default?timeout=50ms HTTP/1.1";
    byte[] body = RawConnection.latin1(body(numbered(900)));
    Response refused = RawConnection.once(servers.clientPort(), more, body);
    assertEquals(503, refused.status());
    assertEquals("1", refused.header("retry-after"));
    Future<Response> single =
        threads.submit(
            () ->
                RawConnection.once(
                    servers.clientPort(), "PUT /kv/default/a HTTP/1.1", new byte[60_000]));
    while (!store.next().startsWith("a=")) {
      // the lines of the first batch
    }
    store.endAll(CREATED);
    assertEquals(201, single.get().status());
    assertTrue(held.get().text().endsWith("{\"lines\":900,\"failed\":0}\n"));
  }

  @Test
  void memoryIsGivenBackHoweverABatchEnds() throws Exception {
    restart(new HttpLimits.Concurrency(100, 100, 100_000));
    store.endAll(CREATED);
    String lines = body(numbered(900));
    for (int i = 0; i < 4; i++) {
      assertEquals(200, send(lines).status());
      assertEquals(400, send(lines + "{").status());
    }
  }

  private Response send(String body) throws IOException {
    return RawConnection.once(
        servers.clientPort(), "POST /kv/default HTTP/1.1", RawConnection.latin1(body));
  }

  /** The second line can begin when the values of the others have taken all memory. */
  @Test
  void largeValuesDoNotWaitForEachOther() throws Exception {
    var little = new HttpLimits.Concurrency(100, 100, 100_000);
    var limits = new HttpLimits(1 << 10, 1 << 20, 10_000, little, HttpLimits.Timeouts.DEFAULT);
    try (var fake = new TestServers(limits)) {
      var body = new StringBuilder(body("0=x")).append("{\"op\":\"get\",\"key\":\"0\"}\n");
      for (int i = 1; i < 50; i++) {
        fake.store.rows.put(RawConnection.latin1("" + i), new FakeStore.Row(new byte[60_000], i));
        body.append("{\"op\":\"get\",\"key\":\"%d\"}\n".formatted(i));
      }
      Response response = fake.client("POST /kv/default", body.toString());
      assertTrue(response.text().endsWith("{\"lines\":51,\"failed\":0}\n"));
    }
  }

  /** The statuses of all lines but the last. */
  private static String statuses(Response response) throws IOException {
    return response
        .text()
        .lines()
        .filter(line -> line.startsWith("{\"status\":"))
        .map(line -> line.substring(10, 13))
        .collect(Collectors.joining(" "));
  }
}
