package dev.kvorum.kvnode.tracing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.shard.replica.Stage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class SpanExportTest {

  private static final Duration PATIENT = Duration.ofMinutes(1);
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final Semaphore dropped = new Semaphore(0);

  @Test
  void aRequestIsAServerSpanWithAChildForEachStage() throws Exception {
    try (var collector = new MockCollector();
        var export = start(collector.endpoint(), PATIENT)) {
      Instant before = Instant.now().minusSeconds(1);
      export.offer(put());

      MockCollector.Span forward = collector.next();
      MockCollector.Span server = collector.next();

      assertEquals(
          List.of("put shop", 2, ""), List.of(server.name(), server.kind(), server.parentId()));
      assertEquals("shop", server.attributes().get("db.namespace"));
      assertTrue(collector.received.getFirst().matches("(?s).*service\\.namespace.{4}cluster-7.*"));
      assertEquals(900, server.endNanos() - server.startNanos());
      Instant start = Instant.EPOCH.plusNanos(server.startNanos());
      assertTrue(start.isAfter(before) && start.isBefore(Instant.now()), start::toString);
      assertEquals(
          new MockCollector.Span(
              server.traceId(),
              forward.id(),
              server.id(),
              "forward",
              1,
              server.startNanos() + 100,
              server.startNanos() + 800,
              Map.of("kvorum.node", "1", "kvorum.result", "no-answer")),
          forward);
      assertEquals(0, dropped.availablePermits());
    }
  }

  @Test
  void spansThatAreRefusedAreCountedAndLaterOnesArrive() throws Exception {
    try (var collector = new MockCollector();
        var export = start(collector.endpoint(), PATIENT)) {
      collector.status = 503;
      export.offer(put());
      dropped.acquire(2);

      collector.status = 200;
      export.offer(put());
      assertEquals("forward", collector.next().name());
    }
  }

  @Test
  void theSpansForADeadCollectorAreCounted() throws Exception {
    try (var withoutListener = new Socket()) {
      withoutListener.bind(new InetSocketAddress(LOOPBACK, 0));
      // Some systems don't refuse a connection to such a port.
      try (var export = start(at(withoutListener.getLocalPort()), Duration.ofSeconds(1))) {
        export.offer(put());
        dropped.acquire(2);
      }
    }
  }

  @Test
  void aCollectorThatStallsIsGivenUp() throws Exception {
    try (var stalling = new ServerSocket(0, 1, LOOPBACK);
        var export = start(at(stalling.getLocalPort()), Duration.ofMillis(50))) {
      export.offer(put());
      dropped.acquire(2);
    }
  }

  @Test
  void spansBeyondTheLimitAreDroppedAtOnce() throws IOException {
    try (var stalling = new ServerSocket(0, 1, LOOPBACK);
        var export = start(at(stalling.getLocalPort()), PATIENT)) {
      IntStream.range(0, SpanExport.SPANS_MAX / 2 + 5).forEach(_ -> export.offer(put()));

      assertEquals(10, dropped.availablePermits());
    }
  }

  @Test
  void aHundredParentsAreFollowedInEachSecond() {
    var clock = new FakeClock();
    var sampler = new SpanSampler(0, clock);

    assertEquals(100, IntStream.range(0, 300).filter(_ -> sampler.followsParent()).count());
    clock.passMillis(999);
    assertFalse(sampler.followsParent());
    clock.passMillis(1);
    assertTrue(sampler.followsParent());
  }

  @ParameterizedTest
  @CsvSource({
    "00-TRACE-SPAN-01, true",
    "00-TRACE-SPAN-03, true",
    "01-TRACE-SPAN-01-more, true",
    "00-TRACE-SPAN-00, false",
    "00-TRACE-SPAN-01-more, false",
    "ff-TRACE-SPAN-01, false",
    "00-00000000000000000000000000000000-SPAN-01, false",
    "00-TRACE-0000000000000000-01, false",
    "00-TRACE-00F067AA0BA902B7-01, false",
    "'', false"
  })
  void onlyAValidSampledParentCounts(String form, boolean counts) {
    var parent = new TraceParent("4bf92f3577b34da6a3ce929d0e0e4736", "00f067aa0ba902b7");
    String header = form.replace("TRACE", parent.traceId()).replace("SPAN", parent.spanId());

    assertEquals(Optional.of(parent).filter(_ -> counts), TraceParent.ifSampled(header));
  }

  private SpanExport start(URI endpoint, Duration timeout) {
    return SpanExport.start(
        new SpanExport.Collector(endpoint, "node-1", () -> Optional.of("cluster-7"), timeout),
        new SpanSampler(0, Clock.SYSTEM),
        spans -> dropped.release((int) spans));
  }

  private static URI at(int port) {
    return URI.create("http://127.0.0.1:" + port + "/v1/traces");
  }

  /** Has two spans. */
  private static TracedRequest put() {
    long began = System.nanoTime() - 900;
    var forward =
        new Stage(Stage.Kind.FORWARD, began + 100, began + 800, "node=1 result=no-answer");
    return new TracedRequest(
        "put", Optional.of("shop"), 504, began, began + 900, List.of(forward), Optional.empty());
  }
}
