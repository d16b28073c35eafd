package dev.kvorum.client;

import static dev.kvorum.client.Polling.await;
import static dev.kvorum.client.ScriptedNode.lines;
import static dev.kvorum.client.ScriptedNode.ok;
import static dev.kvorum.client.ScriptedNode.problem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.ScriptedServer;
import dev.kvorum.client.http.WriteOutcome;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scans, joined calls and the waiters of a lock under a user's rate limit. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RateLimitTest {
  private static final Duration TTL = Duration.ofMinutes(10);
  private static final String HELD = problem(412, "precondition-failed");

  /** When each request has reached a {@link #timedNode}. */
  private final List<Long> arrivals = new CopyOnWriteArrayList<>();

  private ScriptedNode timedNode(String... script) throws IOException {
    var answers = ScriptedServer.inTurn(script);
    return new ScriptedNode(
        request -> {
          arrivals.add(System.nanoTime());
          return answers.apply(request.head());
        });
  }

  private static String limited(long seconds) {
    return problem(429, "rate-limited", "Retry-After: " + seconds);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anInterruptOrClosingTheClientEndsTheWaitOfAScan(boolean closes) throws Exception {
    try (var node = new ScriptedNode(limited(3600))) {
      Kvorum client = node.client().build();
      var scan = new FutureTask<>(() -> client.keyspace("shop").keys(Range.all()).count());
      var thread = new Thread(scan);
      thread.start();
      await(() -> scan.isDone() || isPausing(thread));
      assertFalse(scan.isDone());

      Runnable end = closes ? client::close : thread::interrupt;
      end.run();

      assertInstanceOf(
          NotDoneException.class, assertThrows(ExecutionException.class, scan::get).getCause());
      assertEquals(1, node.requests.size());
    }
  }

  private static boolean isPausing(Thread thread) {
    Object blocker = LockSupport.getBlocker(thread);
    return blocker != null && blocker.getClass().getEnclosingClass() == CountDownLatch.class;
  }

  @Test
  void theCallersOwnTimeoutEndsAScanAndASinglePageKeepsTheClients() throws IOException {
    try (var node = new ScriptedNode(limited(3600))) {
      Keyspace shop = node.keyspace();
      Option own = Option.timeout(Duration.ofSeconds(30));

      assertTrue(
          assertThrows(NotDoneException.class, () -> shop.scan(Range.all(), own).count())
              .is("rate-limited"));
      assertTrue(
          assertThrows(NotDoneException.class, () -> shop.pages().scan(Range.all()))
              .is("rate-limited"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyTheCallersOwnTimeoutEndsTheWaitOfACountOrADeletion(boolean deletes) throws IOException {
    String result = lines(200, deletes ? "{'deleted':3}" : "{'count':3,'bytes':9}");
    try (var node = new ScriptedNode(limited(3600), limited(4), result);
        Kvorum client = node.client().timeout(Duration.ofSeconds(4)).build()) {
      Keyspace shop = client.keyspace("shop");
      ToLongFunction<Option[]> call =
          options ->
              deletes
                  ? shop.deleteAll(Range.all(), options)
                  : shop.count(Range.all(), options).keys();
      Option[] own = {Option.timeout(Duration.ofSeconds(30))};

      assertTrue(
          assertThrows(NotDoneException.class, () -> call.applyAsLong(own)).is("rate-limited"));
      assertEquals(3, call.applyAsLong(new Option[0]));
    }
  }

  @Test
  void aDeletionThatIsLostAfterARateLimitIsNotRepeated() throws IOException {
    try (var node = new ScriptedNode(limited(1), "", lines(200, "{'deleted':3}"))) {
      assertThrows(OutcomeUnknownException.class, () -> node.keyspace().deleteAll(Range.all()));
      assertEquals(2, node.requests.size());
    }
  }

  /** The node allows one second's worth of 3 requests. Its time stands still, so excess stays. */
  @Test
  void aBurstOfJoinedCallsLeavesADebtThatTheDefaultTimeoutOutlasts() throws IOException {
    var left = new AtomicInteger(3);
    var burstIsQueued = new CompletableFuture<Boolean>();
    try (var node =
        new ScriptedNode(
            request -> {
              burstIsQueued.join();
              int count = (int) request.body().lines().count();
              if (left.getAndUpdate(now -> now > 0 ? now - count : now) <= 0) {
                return limited(3600);
              }
              return request.line().startsWith("POST")
                  ? lines(200, "{'status':200}\n".repeat(count).strip())
                  : ok(1, "");
            })) {
      AsyncKeyspace shop = node.keyspace().async();
      List<CompletableFuture<Version>> puts =
          IntStream.range(0, 200).mapToObj(i -> shop.put("k" + i, "x")).toList();
      burstIsQueued.complete(true);
      await(() -> puts.stream().allMatch(CompletableFuture::isDone));

      int debtSeconds = -left.get() / 3;
      assertTrue(left.get() <= 0 && debtSeconds < 10, () -> debtSeconds + " s");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {429, 503})
  void aWaiterSendsNothingBeforeTheRetryAfterOfItsLastPoll(int status) throws IOException {
    String refusal = problem(status, status == 429 ? "rate-limited" : "busy", "Retry-After: 60");
    try (var node = new ScriptedNode(HELD, ok(6, "ann"), refusal)) {
      node.lacksLines = true;
      Keyspace shop = node.keyspace();
      var failed =
          assertThrows(NotDoneException.class, () -> shop.lock("a", TTL, Duration.ofSeconds(30)));

      assertEquals(3, node.requests.size());
      assertTrue(failed.is(status == 429 ? "precondition-failed" : "busy"), failed::getMessage);
    }
  }

  @Test
  void aWaiterWhoseTakeMetARateLimitNamesTheHolderThatItFindsLater() throws IOException {
    try (var node = new ScriptedNode(limited(4), ok(6, "ann"))) {
      node.lacksLines = true;
      Keyspace shop = node.client().timeout(Duration.ofSeconds(4)).build().keyspace("shop");
      var failed =
          assertThrows(NotDoneException.class, () -> shop.lock("a", TTL, Duration.ofSeconds(8)));

      assertTrue(failed.is("precondition-failed"), failed::getMessage);
      assertTrue(failed.getMessage().contains("'a' is held by ann"), failed::getMessage);
    }
  }

  @Test
  void aWaiterPollsLessOftenAfterEachRateLimit() throws IOException {
    try (var node =
            timedNode(
                HELD,
                ok(6, "ann"),
                limited(1),
                limited(1),
                problem(404, "key-not-found"),
                ok(7, ""));
        Kvorum client = node.client().build()) {
      node.lacksLines = true;
      assertTrue(client.keyspace("shop").lock("a", TTL, TTL).isHeld());

      assertTrue(arrivals.get(3) - arrivals.get(2) >= Duration.ofMillis(1500).toNanos());
      assertTrue(arrivals.get(4) - arrivals.get(3) >= Duration.ofSeconds(2).toNanos());
    }
  }

  @Test
  void theSlowdownOfAWaiterIsBoundedAndPasses() {
    var problem = new ProblemDetail(429, "rate-limited", "", "", WriteOutcome.REFUSED);
    var limit =
        new Failure.Answered(new Endpoint("node", 1), problem, Optional.empty(), new byte[0]);
    var pace = new PollPace();
    IntStream.range(0, 100).forEach(i -> pace.failed(limit));
    long slowSeconds = Duration.ofNanos(pace.nextPauseNanos(Long.MAX_VALUE)).toSeconds();
    assertTrue(slowSeconds >= 8 && slowSeconds <= 16, () -> slowSeconds + " s");
    assertEquals(2_000_000_000L, pace.nextPauseNanos(2_000_000_000L));

    IntStream.range(0, 100).forEach(i -> pace.served());
    assertEquals(0, Duration.ofNanos(pace.nextPauseNanos(Long.MAX_VALUE)).toSeconds());
  }

  @Test
  void aWatchGoesOnWithAnotherNodeDuringALongRetryAfter() throws Exception {
    var isBack = new AtomicBoolean();
    var end = new CompletableFuture<Throwable>();
    var listener =
        new WatchListener() {
          @Override
          public void onChange(Change change) {}

          @Override
          public void onRetry(KvorumException cause) {
            isBack.set(cause.is("rate-limited") || cause.is("no-leader"));
          }

          @Override
          public void onError(Throwable cause) {
            end.complete(cause);
          }
        };
    try (var first = new ScriptedNode(WatchTest.stream("id: one\n\n"), limited(3600));
        var second =
            new ScriptedNode(
                request ->
                    isBack.get()
                        ? WatchTest.FORBIDDEN
                        : problem(503, "no-leader", "Retry-After: 5"));
        Kvorum client =
            Kvorum.builder()
                .endpoints(first.url(), second.url())
                .timeout(Duration.ofSeconds(4))
                .build()) {
      client.keyspace("shop").watch("", From.NOW, listener);

      assertTrue(assertInstanceOf(NotDoneException.class, end.get()).is("forbidden"));
      assertEquals(2, first.requests.size());
    }
  }

  @Test
  void aWatchSendsNothingBeforeItsRetryAfter() throws Exception {
    try (var node = timedNode(WatchTest.stream("id: one\n\n"), limited(4), WatchTest.FORBIDDEN);
        Kvorum client = node.client().timeout(Duration.ofSeconds(4)).build()) {
      client.keyspace("shop").watch("", From.NOW, change -> {});
      await(() -> arrivals.size() > 2);

      assertTrue(arrivals.get(2) - arrivals.get(1) >= Duration.ofSeconds(4).toNanos());
    }
  }
}
