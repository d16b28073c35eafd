package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.CapturedLog;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.http.common.HttpTracing;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.Stage;
import dev.kvorum.kvnode.shard.replica.TestGroup;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import dev.kvorum.kvnode.shard.route.RequestTrace;
import dev.kvorum.kvnode.tracing.MockCollector;
import dev.kvorum.kvnode.tracing.SpanExport;
import dev.kvorum.kvnode.tracing.SpanSampler;
import io.prometheus.client.exemplars.ExemplarConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class TracingOverHttpTest {

  private static final String TOTAL = "total;dur=[0-9]+[.][0-9]{3}";
  private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
  private static final Duration NEVER = Duration.ofDays(1);
  @AutoClose private static final TestServers SERVERS = new TestServers();

  private final ClusterMap map = new ClusterMap();
  private final EventLog events = new EventLog(new FakeClock(), map);

  /** For each write, whether it was traced. */
  private final List<Boolean> traced = new CopyOnWriteArrayList<>();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "PUT /kv/default/put?explain                 | v           | 201",
        "GET /kv/default/missing?explain=true        |             | 404",
        "PATCH /kv/default/n?add=1&explain           |             | 201",
        "DELETE /kv/default?key64=_w&explain=        |             | 404",
        "GET /kv/default?explain                     |             | 200",
        "POST /kv/default?explain                    | {\"key\":\"b\",\"value\":\"\"} | 200",
        "POST /kv/default?explain&atomic=true        | {\"key\":\"c\",\"value\":\"\"} | 200",
        "DELETE /kv/default?prefix=none/&explain     |             | 200",
        "GET /kv/default/a?explain&consistency=wrong |             | 400",
        "GET /kv/nowhere/a?explain                   |             | 404"
      })
  void everyKindOfRequestAndFailureHasItsTotal(String head, String body, int status)
      throws IOException {
    Response response = SERVERS.client(head, body == null ? "" : body);

    assertEquals(status, response.status(), response::text);
    assertTrue(response.header("server-timing").matches(TOTAL), response::toString);
  }

  @ParameterizedTest
  @CsvSource({"/a, 404", "/a?explain=false, 404", "?prefix=explain, 200", "/a?explain=yes, 400"})
  void othersHaveNoHeader(String target, int status) throws IOException {
    Response response = SERVERS.client("GET /kv/default" + target);

    assertEquals(status, response.status());
    assertFalse(response.headers().containsKey("server-timing"));
  }

  @Test
  void theStagesOfTheStoreFollowAlsoIfItFails() throws IOException {
    String stages = TOTAL + ", peer;dur=[0-9.]+;desc=\"node=2 result=silent\"";
    try (var servers = servers(NEVER, Optional.empty(), Outcome.Unknown::new)) {
      for (Response unknown :
          List.of(
              servers.client("PUT /kv/default/a?explain", "v"),
              servers.client(
                  "POST /kv/default?atomic=true&explain", "{\"key\":\"a\",\"value\":\"\"}"))) {
        assertEquals(504, unknown.status());
        assertTrue(unknown.header("server-timing").matches(stages), unknown::toString);
      }
    }
  }

  @Test
  void slowRequestsAreCountedAndLoggedWithoutTheirKeysAndTheNextOnesAreTraced() throws IOException {
    map.update(ClusterMap.initialState(TestGroup.record(3, 3, 1)));
    try (var log = new CapturedLog(EventLog.class.getName());
        var servers =
            servers(Duration.ofNanos(1), Optional.empty(), () -> new Outcome.Created(1))) {
      for (int i = 0; i < 60; i++) {
        servers.client("PUT /kv/default/secret", "secret");
      }

      // 1 logged, 10 logged with stages, 16 after those; then again one and 16 after it.
      assertEquals(List.of(0, 27, 44), indexesOfUntraced());
      String metrics = new String(servers.metrics.scrape(), StandardCharsets.UTF_8);
      assertTrue(metrics.contains("\nkvorum_slow_requests_total 60.0\n"));
      List<String> lines =
          log.with("slow request").stream()
              .map(line -> line.replaceAll("(millis=|peer:)[0-9.]+", "$1N"))
              .toList();
      String plain =
          "slow request operation=put keyspace=default shard=1 status=201 millis=N user=(anonymous)";
      assertEquals(13, lines.size());
      assertEquals(13, events.recent().after(0).size());
      assertEquals(plain, lines.getFirst());
      assertEquals(
          Collections.nCopies(10, "traced " + plain + " stages=peer:N(node:2,result:silent)"),
          lines.subList(1, 11));
    }
  }

  @Test
  void aSampledParentIsFollowedAndNoSpanHasAKeyOrAValue() throws Exception {
    try (var collector = new MockCollector();
        var export = export(collector, 0);
        var servers = servers(NEVER, Optional.of(export), () -> new Outcome.Created(1))) {
      String parent = "\r\ntraceparent: 00-" + TRACE + "-00f067aa0ba902b7-0";
      servers.client("PUT /kv/default/secret", "secret");
      servers.client("PUT /kv/default/secret" + parent + "0", "secret");
      Response response = servers.client("PUT /kv/default/secret" + parent + "1", "secret");
      servers.client("GET /kv/secret" + parent + "1");

      assertEquals(List.of(false, false, true), traced);
      assertFalse(response.headers().containsKey("server-timing"));
      assertEquals("peer", collector.next().name());
      MockCollector.Span put = collector.next();
      assertEquals(
          List.of("put default", TRACE, "00f067aa0ba902b7"),
          List.of(put.name(), put.traceId(), put.parentId()));
      assertEquals("scan", collector.next().name());
      assertTrue(collector.received.stream().noneMatch(body -> body.contains("secret")));
    }
  }

  @Test
  void otherRequestsGoByTheRatio() throws Exception {
    try (var collector = new MockCollector();
        var export = export(collector, 1);
        var servers = servers(NEVER, Optional.of(export), () -> new Outcome.Created(1))) {
      servers.client("GET /kv/default/a");

      assertEquals("get default", collector.next().name());
    }
  }

  /** Otherwise each node loads OpenTelemetry, and each count asks it for the current span. */
  @Test
  void metricsDoNotLookForSpans() {
    assertNull(ExemplarConfig.getCounterExemplarSampler());
  }

  private List<Integer> indexesOfUntraced() {
    return IntStream.range(0, traced.size()).filter(i -> !traced.get(i)).boxed().toList();
  }

  private static SpanExport export(MockCollector collector, double ratio) {
    return SpanExport.start(
        new SpanExport.Collector(
            collector.endpoint(), "node-1", Optional::empty, Duration.ofMinutes(1)),
        new SpanSampler(ratio, Clock.SYSTEM),
        _ -> {});
  }

  /** Their writes have one stage. */
  private TestServers servers(
      Duration slow, Optional<SpanExport> spans, Supplier<Outcome.OfWrite> outcome) {
    var servers =
        new TestServers(HttpOptions.onAnyPort().with(new HttpTracing(slow, events, spans)));
    servers.store.writes =
        Optional.of(
            () -> {
              Optional<RequestTrace> trace = RequestTrace.current();
              traced.add(trace.isPresent());
              trace.ifPresent(
                  bound -> bound.add(Stage.Kind.PEER, System.nanoTime(), "node=2 result=silent"));
              return outcome.get();
            });
    return servers;
  }
}
