package dev.kvorum.client;

import static dev.kvorum.client.ScriptedNode.lines;
import static dev.kvorum.client.ScriptedNode.ok;
import static dev.kvorum.client.ScriptedNode.problem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class AsyncKeyspaceTest {
  private final CompletableFuture<String> firstAnswer = new CompletableFuture<>();

  /** Holds its answers back until {@link #firstAnswer} is there. An add returns its argument. */
  private String answer(ScriptedNode.Received request) {
    String first = firstAnswer.join();
    if (request.body().equals("first")) {
      return first;
    }
    if (!request.line().startsWith("POST")) {
      return ok(1, request.parameter("add"));
    }
    return lines(
        200, request.body().replaceAll(".*\"by\":\"(\\d+)\".*", "{'status':200,'value':'$1'}"));
  }

  private static Throwable failure(CompletableFuture<?> future) {
    return assertThrows(CompletionException.class, future::join).getCause();
  }

  @OnBothKindsOfThread
  void waitingCallsAreJoinedAndCloseWaitsForThem() throws IOException {
    try (var node = new ScriptedNode(this::answer)) {
      Kvorum kvorum = node.client().executor(Runnable::run).build();
      AsyncKeyspace shop = kvorum.keyspace("shop").async();
      List<CompletableFuture<Long>> adds =
          IntStream.range(0, 1000).mapToObj(i -> shop.add("k" + i, i)).toList();
      firstAnswer.complete("");
      kvorum.close();
      for (int i = 0; i < adds.size(); i++) {
        assertEquals(i, adds.get(i).getNow(-1L));
      }
      assertTrue(node.requests.size() < 100, () -> node.requests.size() + " requests");
      assertInstanceOf(NotDoneException.class, failure(shop.get("a")));
      assertInstanceOf(NotDoneException.class, failure(kvorum.keyspace("new").async().get("a")));
    }
  }

  @ParameterizedTest
  @CsvSource({"0, 1, bad-key", "1025, 1, key-too-long", "1024, 1048577, body-too-large"})
  void aCallBeyondALimitIsNotSentAndNamesItsKey(int keyBytes, int valueBytes, String type)
      throws IOException {
    try (var node = new ScriptedNode(ok(1, ""))) {
      AsyncKeyspace shop = node.keyspace().async();
      String key = "k".repeat(keyBytes);
      var failed =
          assertInstanceOf(NotDoneException.class, failure(shop.put(key, "v".repeat(valueBytes))));

      assertTrue(failed.is(type));
      assertTrue(failed.getMessage().matches("put of key '(k{100}...)?' .*"), failed::getMessage);
      assertEquals(List.of(), node.requests);
      shop.put("k".repeat(1024), "v".repeat(1 << 20)).join();
    }
  }

  @Test
  void aWriteBehindAnUnknownOneIsNotSent() throws IOException {
    try (var node = new ScriptedNode(this::answer)) {
      AsyncKeyspace shop = node.keyspace().async();
      var lost = shop.put("a", "first");
      var behind = shop.put("a", "second");
      firstAnswer.complete(problem(409, "superseded"));
      assertInstanceOf(OutcomeUnknownException.class, failure(lost));
      assertInstanceOf(NotDoneException.class, failure(behind));
      shop.put("a", "third").join();
      assertEquals(
          List.of("first", "third"),
          node.requests.stream().map(ScriptedNode.Received::body).toList());
    }
  }

  @Test
  void aSlowCallDoesNotHoldUpTheOthersWhereAProxyRejectsBatches() throws IOException {
    Function<ScriptedNode.Received, String> proxy =
        request -> {
          if (request.line().startsWith("POST")) {
            return ScriptedNode.answer(405, "No POST here.");
          }
          return request.line().contains("slow") ? firstAnswer.join() : ok(1, "1");
        };
    try (var node = new ScriptedNode(proxy)) {
      AsyncKeyspace shop = node.keyspace().async();
      List<CompletableFuture<Long>> slow = new ArrayList<>();
      List<CompletableFuture<Long>> others = new ArrayList<>();
      for (int i = 0; i < 30; i++) {
        boolean isSlow = i % 10 == 1;
        (isSlow ? slow : others).add(shop.add((isSlow ? "slow" : "k") + i, 1));
      }
      others.forEach(add -> assertEquals(1, add.join()));
      firstAnswer.complete(ok(1, "1"));
      slow.forEach(add -> assertEquals(1, add.join()));
    }
  }

  @Test
  void aQueuedCallEndsAtItsOwnDeadline() throws IOException {
    try (var node = new ScriptedNode(this::answer)) {
      AsyncKeyspace shop = node.keyspace().async();
      var slow = shop.put("a", "first");
      var hasty = shop.get("a", Option.timeout(Duration.ofMillis(1)));
      assertInstanceOf(NotDoneException.class, failure(hasty));
      assertFalse(slow.isDone());
      firstAnswer.complete(ok(1, ""));
      slow.join();
    }
  }

  @Test
  void aCallbackMayWaitForAnotherCall() throws IOException {
    try (var node = new ScriptedNode(this::answer)) {
      AsyncKeyspace shop = node.keyspace().async();
      List<CompletableFuture<Long>> nested =
          IntStream.range(0, 20)
              .mapToObj(i -> shop.add("k" + i, 1).thenApply(n -> shop.add("k" + i, 2).join()))
              .toList();
      firstAnswer.complete("");
      nested.forEach(add -> assertEquals(2, add.join()));
    }
  }

  @Test
  void anExceptionOfTheTokenSourceEndsOnlyItsCall() throws IOException {
    firstAnswer.complete("");
    var isBroken = new AtomicBoolean(true);
    try (var node = new ScriptedNode(this::answer)) {
      AsyncKeyspace shop =
          node.client()
              .token(
                  () -> {
                    if (isBroken.getAndSet(false)) {
                      throw new IllegalStateException();
                    }
                    return "token";
                  })
              .maxConnections(1)
              .build()
              .keyspace("shop")
              .async();
      assertInstanceOf(IllegalStateException.class, failure(shop.add("a", 1)));
      assertEquals(2, shop.add("a", 2).join());
    }
  }

  /** Waiting for its own thread would take 70 s. */
  @OnBothKindsOfThread
  void aCallbackOnTheSendingThreadMayCloseTheClient() throws Exception {
    try (var node = new ScriptedNode(this::answer)) {
      Kvorum kvorum = node.client().executor(Runnable::run).build();
      var closed = kvorum.keyspace("shop").async().add("a", 1).thenRun(kvorum::close);
      firstAnswer.complete("");
      closed.get(60, TimeUnit.SECONDS);
    }
  }

  @Test
  void noFaultOfTheCallListenerHidesAResult() throws IOException {
    firstAnswer.complete("");
    try (var node = new ScriptedNode(this::answer)) {
      for (Throwable fault : List.of(new IOException(), new NoClassDefFoundError())) {
        Keyspace shop =
            node.client()
                .listener(call -> WatchTest.throwUnchecked(fault))
                .build()
                .keyspace("shop");
        assertEquals(1, shop.add("a", 1));
        assertEquals(2, shop.async().add("a", 2).join());
      }
    }
  }

  /** On the sending thread, it would count as an unknown write and fail those behind it. */
  @Test
  void anUnprintableHeaderFailsBeforeItIsQueued() {
    assertThrows(IllegalArgumentException.class, () -> Option.idempotencyKey("a\n"));
    assertThrows(IllegalArgumentException.class, () -> Condition.ifMatch("\"7\"\n"));
  }
}
