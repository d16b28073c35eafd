package dev.kvorum.client;

import static dev.kvorum.client.http.ScriptedServer.problem;
import static dev.kvorum.client.http.ScriptedServer.response;
import static java.time.Duration.ZERO;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.call.Transport;
import dev.kvorum.client.call.TransportSettings;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.ScriptedServer;
import dev.kvorum.client.lock.LeaseTimer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class LockTest {
  private static final Duration TTL = Duration.ofMinutes(10);
  private static final String TAKEN = response(201, "", "ETag: \"7\"");
  private static final String FREED = response(204, "", "ETag: \"8\"");
  private static final String HELD = problem(412, "precondition-failed");
  private static final String HOLDER = response(200, "ann", "ETag: \"6\"");
  private static final String MISSING = problem(404, "key-not-found");
  private static final String LOST = "";

  private final AtomicLong nanos = new AtomicLong();

  /** A lock on the test's clock, whose request was sent this part of the TTL ago. */
  private Lock lockOfAge(double part, ScriptedServer node) {
    return lockOfAge(part, node, Optional.empty());
  }

  private Lock lockOfAge(double part, ScriptedServer node, Optional<Supplier<String>> token) {
    return lockOfAge(
        part,
        new Transport(new TransportSettings(Endpoint.parseList(node.url()), token, 1, TTL, false)));
  }

  private Lock lockOfAge(double part, Transport transport) {
    var settings =
        new CallSettings(
            Duration.ofSeconds(60),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            ContextLoader.current(),
            warning -> {});
    var requests =
        new LockRequests(new KeyspaceCalls("default", transport, settings), new byte[] {'a'}, TTL);
    var timer = new LeaseTimer(TTL, nanos::get);
    timer.sending();
    age(part);
    timer.granted();
    return Lock.begin(transport, requests, new Version(7), timer);
  }

  private void age(double part) {
    nanos.addAndGet((long) (part * TTL.toNanos()));
  }

  private static ScriptedServer renewing(UnaryOperator<String> renewals) throws IOException {
    return new ScriptedServer(0, head -> head.startsWith("PATCH") ? renewals.apply(head) : FREED);
  }

  @Test
  void itWaitsUntilTheKeyIsFreeAndReleasesOnlyItsOwnVersion() throws IOException {
    try (var node = new ScriptedNode(HELD, HOLDER, HOLDER, MISSING, TAKEN, FREED)) {
      node.lacksLines = true;
      List<KvorumException> obstacles = new ArrayList<>();
      Lock lock =
          node.keyspace().lock("a", TTL, Duration.ofSeconds(Long.MAX_VALUE), obstacles::add);
      assertEquals(1, obstacles.size());
      assertTrue(obstacles.get(0).getMessage().contains("'a' is held by ann"));
      assertEquals(new Version(7), lock.token());
      assertTrue(lock.isHeld());
      assertTrue(lock.release());
      assertFalse(lock.isHeld() || lock.release() || lock.lost().isDone());
      assertEquals(6, node.requests.size());
      assertTrue(node.requests.get(5).head().contains("If-Match: \"7\""));
    }
  }

  @Test
  void aLongWaitInLineEndsWithARenewal() throws IOException {
    try (var node =
            new ScriptedNode(
                request -> {
                  if (request.head().startsWith("PUT")) {
                    LockSupport.parkNanos(Duration.ofMillis(2100).toNanos());
                  }
                  return request.head().startsWith("DELETE") ? FREED : ScriptedNode.ok(7, "");
                });
        Lock lock = node.keyspace().lock("a", Duration.ofSeconds(10), TTL)) {
      assertEquals(List.of("1500ms", ""), node.parameters("wait"));
      assertTrue(node.requests.get(1).head().startsWith("PATCH") && lock.isHeld());
    }
  }

  @Test
  void anInterruptedWaiterLearnsWhetherItHasTakenTheLock() throws IOException {
    Thread waiter = Thread.currentThread();
    Iterator<String> answers = List.of(HELD, HOLDER, ScriptedNode.SILENCE, TAKEN, FREED).iterator();
    try (var node =
        new ScriptedNode(
            request -> {
              if (request.parameter("wait").equals("10000ms")) {
                waiter.interrupt();
              }
              return answers.next();
            })) {
      assertThrows(NotDoneException.class, () -> node.keyspace().lock("a", TTL, TTL));
      assertTrue(Thread.interrupted());
      assertEquals(List.of("1500ms", "", "10000ms", "1ms", ""), node.parameters("wait"));
      assertEquals(node.parameters("writer").get(2), node.parameters("writer").get(3));
      assertTrue(node.requests.get(4).head().startsWith("DELETE"));
    }
  }

  @Test
  void theRepeatsOfAWaitThatBreaksGetOnlyTheTimeout() throws IOException {
    try (var node = new ScriptedNode(HELD, HOLDER, ScriptedNode.BREAK)) {
      Keyspace shop = node.client().timeout(Duration.ofSeconds(2)).build().keyspace("shop");
      Thread waiter = Thread.currentThread();
      long began = System.nanoTime();
      CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS).execute(waiter::interrupt);
      assertThrows(OutcomeUnknownException.class, () -> shop.lock("a", TTL, TTL));
      assertTrue(Thread.interrupted());
      assertTrue(System.nanoTime() - began < Duration.ofSeconds(10).toNanos());
    }
  }

  @Test
  void onlyAnotherHolderMakesTryLockEmpty() throws IOException {
    try (var node = new ScriptedNode(HELD, HOLDER, problem(403, "forbidden"))) {
      assertEquals(Optional.empty(), node.keyspace().tryLock("a", TTL, ZERO));
      assertThrows(NotDoneException.class, () -> node.keyspace().tryLock("a", TTL, TTL));
      assertThrows(IllegalArgumentException.class, () -> node.keyspace().lock("a", ZERO, ZERO));
    }
  }

  @Test
  void aLostRequestIsRepeatedWithItsWriterOrElseWithAKey() throws IOException {
    try (var node = new ScriptedNode(LOST, TAKEN, problem(400, "bad-parameter"), LOST, FREED)) {
      assertTrue(node.keyspace().lock("a", TTL, ZERO).release());
      List<String> writers = node.parameters("writer");
      List<String> keys =
          node.requests.stream().map(each -> each.header("Idempotency-Key")).toList();
      String taking = writers.get(0);
      String freeing = writers.get(2);
      assertFalse(taking.isEmpty() || freeing.isEmpty());
      assertEquals(List.of(taking, taking, freeing, "", ""), writers);
      assertEquals(List.of("", "", "", freeing, freeing), keys);
    }
  }

  @Test
  void aRefusalAfterALostRequestLeavesTheOutcomeUnknown() throws IOException {
    try (var node = new ScriptedNode(LOST, problem(403, "forbidden"))) {
      assertThrows(OutcomeUnknownException.class, () -> node.keyspace().lock("a", TTL, TTL));
    }
  }

  @Test
  void aLockWhoseKeyIsGoneIsLostAndItsReleaseSaysSo() throws Exception {
    for (String answer : List.of(MISSING, HELD)) {
      try (var node = renewing(head -> answer)) {
        Lock lock = lockOfAge(0.3, node);
        assertEquals("its key was deleted or changed, or has expired", lock.lost().get());
        assertFalse(lock.isHeld());
        assertFalse(lock.release());
        assertEquals(1, node.requests.get());
      }
    }
  }

  @Test
  void aRenewalCountsFromItsFirstSend() throws Exception {
    UnaryOperator<String> answers = ScriptedServer.inTurn(LOST, TAKEN, MISSING);
    try (var node =
        renewing(
            head -> {
              age(0.125);
              return answers.apply(head);
            })) {
      Lock lock = lockOfAge(0.25, node);
      lock.lost().get();
      assertEquals(TTL.multipliedBy(800 - 3 * 125).dividedBy(1000), lock.timeLeft());
    }
  }

  @Test
  void aRenewalThatIsGrantedTooLateSavesNoLock() throws Exception {
    try (var node =
        renewing(
            head -> {
              age(0.35);
              return TAKEN;
            })) {
      Lock lock = lockOfAge(0.3, node);
      assertEquals("no node has answered in time", lock.lost().get());
      assertFalse(lock.release());
      assertEquals(2, node.requests.get(), "the key is still deleted");
    }
  }

  /** The alarm rings after 6 ms; the renewal would give up after a minute. */
  @Test
  void aLockIsLostOnTimeWhileItsRenewalHangs() throws Exception {
    var answer = new CompletableFuture<String>();
    try (var node = renewing(head -> answer.join())) {
      assertEquals(
          "no node has answered in time",
          lockOfAge(0.59999, node).lost().get(50, TimeUnit.SECONDS));
      answer.complete(MISSING);
    }
  }

  @OnBothKindsOfThread
  void anInterruptWhileTheLockIsTakenLeavesItFreeAlsoIfTheAnswerIsLost() throws Exception {
    for (String first : List.of(TAKEN, ScriptedNode.BREAK)) {
      try (var node = interruptingNode(first, TAKEN, FREED);
          Kvorum client = node.client().build()) {
        assertThrows(NotDoneException.class, () -> client.keyspace("shop").lock("a", TTL, TTL));

        assertTrue(Thread.interrupted());
        assertEquals("\"7\"", node.requests.get(node.requests.size() - 1).header("If-Match"));
      }
    }
  }

  @OnBothKindsOfThread
  void aLockThatIsTakenWhileTheClientClosesIsReleased() throws Exception {
    var client = new CompletableFuture<Kvorum>();
    try (var node =
        new ScriptedNode(
            request -> {
              client.join().close();
              return request.line().startsWith("PUT") ? TAKEN : FREED;
            })) {
      client.complete(node.client().build());

      assertThrows(
          NotDoneException.class, () -> client.join().keyspace("shop").lock("a", TTL, TTL));

      assertEquals("DELETE /kv/shop/a", node.requests.get(node.requests.size() - 1).line());
    }
  }

  @Test
  void aReleaseAndAWatchBeginOverNewConnectionsIfANatHasForgottenTheirs() throws Exception {
    String events = "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\nid: 1\n\n";
    try (var node =
            new ScriptedNode(ScriptedNode.ok(6, ""), ScriptedNode.ok(7, ""), FREED, events);
        Kvorum client = node.client().build()) {
      Keyspace shop = client.keyspace("shop");
      shop.put("b", "x");
      Lock lock = shop.lock("a", TTL, ZERO);
      node.forgotten.addAll(node.connections);
      Thread.sleep(1000);

      assertTrue(lock.release());
      shop.watch("", From.NOW, change -> {}).close();

      assertEquals(List.of("HEAD /health/live", "HEAD /health/live"), node.unanswered);
    }
  }

  @OnBothKindsOfThread
  void anInterruptEndsTheWaitForANodeThatRefuses() throws Exception {
    try (var node = interruptingNode(problem(503, "no-leader"), problem(503, "no-leader"), FREED);
        Kvorum client = node.client().build()) {
      node.lacksLines = true; // an interrupt cuts a wait in line short, and its answer is lost
      assertTimeout(
          Duration.ofSeconds(30),
          () ->
              assertThrows(
                  NotDoneException.class, () -> client.keyspace("shop").lock("a", TTL, TTL)));

      assertTrue(Thread.interrupted());
    }
  }

  @OnBothKindsOfThread
  void anInterruptDoesNotEndARelease() throws Exception {
    try (var node = interruptingNode(problem(503, "no-leader"), TAKEN, FREED)) {
      var transport =
          new Transport(
              new TransportSettings(
                  Endpoint.parseList(node.url()), Optional.empty(), 1, TTL, false));
      assertTrue(lockOfAge(0, transport).release());

      assertTrue(Thread.interrupted());
    }
  }

  /** Interrupts this thread when the first request has arrived. */
  private static ScriptedNode interruptingNode(String first, String toPuts, String toDeletes)
      throws IOException {
    Thread caller = Thread.currentThread();
    var isFirst = new AtomicBoolean(true);
    return new ScriptedNode(
        request -> {
          if (isFirst.getAndSet(false)) {
            caller.interrupt();
            return first;
          }
          return request.line().startsWith("PUT") ? toPuts : toDeletes;
        });
  }

  @OnBothKindsOfThread
  void anInterruptedThreadFreesItsLockButAClosingClientLeavesItToItsHolder() throws Exception {
    try (var node = new ScriptedNode(TAKEN, TAKEN, FREED)) {
      Kvorum client = node.client().build();
      Keyspace shop = client.keyspace("shop");
      Lock first = shop.lock("a", TTL, ZERO);
      Lock second = shop.lock("b", TTL, ZERO);
      Thread.currentThread().interrupt();
      assertTrue(first.release());
      assertTrue(Thread.interrupted());
      client.close();
      assertEquals("the client is closed", second.lost().get());
      assertFalse(second.isHeld() || second.timeLeft().isZero() || second.release());
      assertEquals(3, node.requests.size());
      assertThrows(NotDoneException.class, () -> shop.lock("c", TTL, TTL));
    }
  }

  @Test
  void aBatchCannotHoldTheLockOfAnotherKeyspace() throws IOException {
    try (var node = new ScriptedNode(TAKEN, FREED);
        Lock lock = node.keyspace().lock("a", TTL, ZERO)) {
      AtomicBatch batch = node.client().build().keyspace("other").atomic();
      assertThrows(IllegalArgumentException.class, () -> batch.holding(lock));
    }
  }

  @Test
  void aLockWhoseRenewalDiesIsLost() throws Exception {
    Supplier<String> token =
        () -> {
          throw new NoClassDefFoundError();
        };
    try (var node = renewing(head -> TAKEN)) {
      assertEquals(
          "its renewal has ended with an error",
          lockOfAge(0.3, node, Optional.of(token)).lost().get());
    }
  }
}
