package dev.kvorum.client.call;

import static dev.kvorum.client.ScriptedNode.ok;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.OnBothKindsOfThread;
import dev.kvorum.client.ScriptedNode;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.Response;
import dev.kvorum.client.http.ScriptedServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The life of connections, on a clock of the test. */
@Timeout(300)
class TransportTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final AtomicLong nanos = new AtomicLong();
  private final AtomicLong wallMillis = new AtomicLong();

  private Transport transport(ScriptedNode... nodes) {
    List<Endpoint> endpoints = Stream.of(nodes).map(node -> Endpoint.parse(node.url())).toList();
    return new Transport(
        new TransportSettings(endpoints, Optional.empty(), 1, MINUTE, false),
        nanos::get,
        wallMillis::get);
  }

  private static void put(Transport transport, Repetition repetition) throws CallFailedException {
    try (Call call = transport.begin(System.nanoTime() + MINUTE.toNanos())) {
      call.send("shop", Request.of("PUT", "/kv/shop/a"), repetition, Response::bytes);
    }
  }

  @Test
  void anOldConnectionIsReplacedByOneToTheNextNode() throws Exception {
    try (var first = new ScriptedNode(ok(1, ""));
        var second = new ScriptedNode(ok(1, ""));
        var transport = transport(first, second)) {
      for (int minutes : List.of(0, 4, 6)) {
        nanos.set(MINUTE.toNanos() * minutes);
        put(transport, Repetition.NEVER);
      }
      assertEquals(List.of(2, 1), List.of(first.requests.size(), second.requests.size()));
      assertEquals(1, first.connections.size());
    }
  }

  @Test
  void anIdleConnectionThatTheNodeHasClosedGetsNoWrite() throws Exception {
    try (var node = new ScriptedNode(ok(1, ""));
        var transport = transport(node)) {
      put(transport, Repetition.NEVER);
      node.connections.get(0).shutdownOutput();
      nanos.set(Duration.ofSeconds(1).toNanos());
      put(transport, Repetition.NEVER);
      assertEquals(List.of(2, 2), List.of(node.requests.size(), node.connections.size()));
    }
  }

  @Test
  void idleConnectionsThatANatHasForgottenGetNoWriteAndCostOneWait() throws Exception {
    try (var node = new ScriptedNode(afterEightAtOnce(() -> ok(1, "")));
        var transport = withEightIdleConnections(node)) {
      node.forgotten.addAll(node.connections);
      nanos.set(Duration.ofSeconds(1).toNanos());

      put(transport, Repetition.NEVER);

      assertEquals(List.of(9, 9), List.of(node.requests.size(), node.connections.size()));
      assertEquals(List.of("HEAD /health/live"), node.unanswered);
    }
  }

  @Test
  void idleConnectionsToTheOldSideOfASwitchCostOneAttempt() throws Exception {
    String refusal =
        ScriptedServer.response(
            503, ScriptedServer.problemJson("keyspace-elsewhere", "Elsewhere", "Details."));
    var answers = ScriptedServer.inTurn(refusal, ok(1, ""));
    try (var node = new ScriptedNode(afterEightAtOnce(() -> answers.apply("")));
        var transport = withEightIdleConnections(node)) {
      put(transport, Repetition.NEVER);

      assertEquals(List.of(10, 9), List.of(node.requests.size(), node.connections.size()));
    }
  }

  /** Answers the first eight requests when all of them have come. */
  private static Function<ScriptedNode.Received, String> afterEightAtOnce(Supplier<String> later) {
    var together = new CountDownLatch(8);
    return request -> {
      if (together.getCount() == 0) {
        return later.get();
      }
      together.countDown();
      assertDoesNotThrow(() -> together.await());
      return ok(1, "");
    };
  }

  private Transport withEightIdleConnections(ScriptedNode node) {
    var transport =
        new Transport(
            new TransportSettings(
                Endpoint.parseList(node.url()), Optional.empty(), 8, MINUTE, false),
            nanos::get,
            wallMillis::get);
    IntStream.range(0, 8)
        .mapToObj(
            i ->
                CompletableFuture.runAsync(
                    () -> assertDoesNotThrow(() -> put(transport, Repetition.NEVER)),
                    task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
    return transport;
  }

  @OnBothKindsOfThread
  void aWriteIsNotSentAfterAnInterruptDuringThePing() throws Exception {
    try (var node = new ScriptedNode(ok(1, ""));
        var transport = transport(node);
        Call call = transport.dedicated(MINUTE).begin(System.nanoTime() + MINUTE.toNanos())) {
      Request put = Request.of("PUT", "/kv/shop/a");
      call.send("shop", put, Repetition.NEVER, Response::bytes);
      node.forgotten.addAll(node.connections);
      Thread.sleep(1000);
      Thread.currentThread().interrupt();

      var failed =
          assertThrows(
              CallFailedException.class,
              () -> call.send("shop", put, Repetition.NEVER, Response::bytes));

      assertTrue(Thread.interrupted());
      assertFalse(failed.isOutcomeUnknown());
      assertEquals(1, node.requests.size());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"WRITER", "KEY", "ALWAYS"})
  void aWriteInDoubtIsNotRepeatedAfterFiveMinutesOfTheWallClock(Repetition repetition)
      throws Exception {
    try (var node =
            new ScriptedNode(
                request -> {
                  wallMillis.addAndGet(2 * MINUTE.toMillis());
                  return ScriptedNode.BREAK;
                });
        var transport = transport(node)) {
      var failed = assertThrows(CallFailedException.class, () -> put(transport, repetition));

      assertTrue(failed.isOutcomeUnknown());
      assertEquals(3, node.requests.size());
    }
  }

  @Test
  void aSilentNodeIsGivenUpForTheNext() throws Exception {
    try (var silent = new ScriptedNode(ScriptedNode.SILENCE);
        var good = new ScriptedNode(ok(1, ""));
        var transport = transport(silent, good).dedicated(Duration.ofMillis(200))) {
      put(transport, Repetition.WRITER);
      assertFalse(good.requests.isEmpty());
    }
  }

  @OnBothKindsOfThread
  void aStreamLeavesThePoolAndAnyThreadMayCloseIt() throws Exception {
    String events = "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\n";
    try (var node = new ScriptedNode(ScriptedNode.problem(503, "busy"), events, ok(1, ""));
        var transport = transport(node)) {
      OpenResponse watch =
          transport.open(Request.get("/watch/shop"), MINUTE, Duration.ofHours(1), new Holds());
      put(transport, Repetition.NEVER);
      assertEquals("", node.requests.get(1).parameter("timeout"));
      new Thread(watch::close).start();
      assertThrows(IOException.class, watch.response().body()::read);
    }
  }

  @OnBothKindsOfThread
  void aSecondCloseLeavesTheActionsOfTheFirstTheirCalls() throws Exception {
    try (var node = new ScriptedNode(ok(1, ""))) {
      Transport transport = transport(node);
      transport.onClose(
          () -> {
            transport.close();
            assertDoesNotThrow(() -> put(transport, Repetition.NEVER));
          });
      transport.close();
      assertEquals(1, node.requests.size());
    }
  }

  @OnBothKindsOfThread
  void aNodeIsNotAvoidedForTheInterruptOfACaller() throws Exception {
    Thread caller = Thread.currentThread();
    var isFirst = new AtomicBoolean(true);
    Function<ScriptedNode.Received, String> interrupting =
        request -> {
          if (!isFirst.getAndSet(false)) {
            return ok(1, "");
          }
          caller.interrupt();
          return ScriptedNode.BREAK;
        };
    try (var first = new ScriptedNode(interrupting);
        var second = new ScriptedNode(ScriptedServer.response(200, "", "ETag: \"1\""));
        var transport = transport(first, second)) {
      assertThrows(CallFailedException.class, () -> put(transport, Repetition.WRITER));
      assertTrue(Thread.interrupted());
      put(transport, Repetition.NEVER);
      put(transport, Repetition.NEVER);
      assertEquals(List.of(2, 1), List.of(first.requests.size(), second.requests.size()));
    }
  }
}
