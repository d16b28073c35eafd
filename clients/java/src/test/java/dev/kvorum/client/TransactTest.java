package dev.kvorum.client;

import static dev.kvorum.client.ScriptedNode.lines;
import static dev.kvorum.client.ScriptedNode.ok;
import static dev.kvorum.client.ScriptedNode.problem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class TransactTest {
  private static final String HELD = "{'status':200}";
  private static final String CHANGED = failed(412, "precondition-failed");
  private static final String NOT_DONE = failed(424, "not-done");
  private static final String BOTH_HELD = lines(200, HELD, HELD);
  private static final String CONFLICT = lines(412, CHANGED, NOT_DONE);

  private final AtomicInteger runs = new AtomicInteger();

  private static String failed(int status, String type) {
    return "{'status':" + status + ",'type':'urn:kvorum:problem:" + type + "'}";
  }

  private long increment(Transaction tx) {
    runs.incrementAndGet();
    long next = number(tx, "a") + 1;
    tx.put("a", Long.toString(next));
    return next;
  }

  private static long number(Transaction tx, String key) {
    return tx.get(key).orElseThrow().number();
  }

  @Test
  void oneBatchChecksEachKeyThatWasReadAndHasTheLastWriteOfEachKey() throws IOException {
    try (var node =
        new ScriptedNode(ok(3, "x"), problem(404, "key-not-found"), lines(200, HELD, HELD, HELD))) {
      node.keyspace()
          .transact(
              tx -> {
                assertEquals(tx.get("a"), tx.get("a"));
                assertEquals(Optional.empty(), tx.get("b"));
                assertEquals(Optional.empty(), tx.get("b"));
                assertEquals(Optional.empty(), tx.delete("a").get("a"));
                tx.put("c", "1").put("c", "2", Option.ttl(Duration.ofSeconds(5)));
                assertEquals("2", tx.get("c").orElseThrow().text());
                return null;
              });
      assertEquals(3, node.requests.size());
      assertEquals("POST /kv/shop?atomic=true", node.requests.get(2).line());
      assertEquals(
          """
          {"op":"check","key":"b","ifNoneMatch":"*"}
          {"op":"delete","key":"a","ifMatch":"\\"3\\""}
          {"op":"put","key":"c","value":"2","ttl":"5000ms"}
          """,
          node.requests.get(2).body());
    }
  }

  @Test
  void theAttemptAfterALockedKeyGetsTheRestOfTheTime() throws IOException {
    try (var node = new ScriptedNode(problem(503, "in-transaction"), lines(200, HELD))) {
      node.keyspace().atomic().put("a", "1").commit(Option.timeout(Duration.ofSeconds(60)));

      assertEquals("3000ms", node.requests.get(0).parameter("timeout"));
      assertTrue(node.requests.get(1).parameter("timeout").matches("[3-5][0-9]{4}ms"));
    }
  }

  @Test
  void aConflictRunsTheFunctionAgainAndALockedKeyOnlyRepeatsTheBatch() throws IOException {
    String locked = problem(503, "in-transaction");
    try (var node =
        new ScriptedNode(
            ok(1, "1"), CONFLICT, ok(2, "5"), CONFLICT, ok(3, "8"), locked, BOTH_HELD)) {
      assertEquals(9, (long) node.keyspace().transact(this::increment));
      assertEquals(3, runs.get());
    }
  }

  @Test
  void conflictsEndAtTheTimeout() throws IOException {
    try (var node = new ScriptedNode(request -> request.body().isEmpty() ? ok(1, "1") : CONFLICT)) {
      var failed =
          assertThrows(
              NotDoneException.class,
              () ->
                  node.keyspace().transact(this::increment, Option.timeout(Duration.ofSeconds(3))));
      assertTrue(failed.is("precondition-failed"), failed::getMessage);
      assertTrue(failed.getMessage().contains("its run " + runs + ","), failed::getMessage);
      assertTrue(runs.get() < 20, "it pauses between runs");
    }
  }

  @Test
  void neitherAnUnknownOutcomeNorAnotherAbortRunsItAgain() throws IOException {
    String tooLarge = lines(412, failed(413, "body-too-large"), NOT_DONE);
    try (var node =
        new ScriptedNode(ok(1, "1"), problem(409, "superseded"), ok(1, "1"), tooLarge)) {
      Keyspace shop = node.keyspace();
      assertThrows(OutcomeUnknownException.class, () -> shop.transact(this::increment));
      assertTrue(
          assertThrows(NotDoneException.class, () -> shop.transact(this::increment))
              .is("body-too-large"));
      assertEquals(2, runs.get());
    }
  }

  @Test
  void readsOfSeveralKeysAreValidatedAndThatOfOneIsNot() throws IOException {
    try (var node =
        new ScriptedNode(
            ok(1, "1"), ok(1, "2"), CONFLICT, ok(2, "3"), ok(1, "2"), BOTH_HELD, ok(2, "3"))) {
      Keyspace shop = node.keyspace();
      assertEquals(5, (long) shop.transact(tx -> number(tx, "a") + number(tx, "b")));
      assertEquals(3, (long) shop.transact(tx -> number(tx, "a")));
      assertEquals(7, node.requests.size());
    }
  }

  @Test
  void anExceptionCountsOnlyIfTheChecksHoldAndWritesNothing() throws IOException {
    try (var node =
        new ScriptedNode(ok(1, "1"), ok(1, "2"), CONFLICT, ok(2, "3"), ok(1, "2"), BOTH_HELD)) {
      Function<Transaction, Void> failing =
          tx -> {
            tx.put("c", "x");
            throw new ArithmeticException("sum " + (number(tx, "a") + number(tx, "b")));
          };
      var thrown = assertThrows(ArithmeticException.class, () -> node.keyspace().transact(failing));
      assertEquals("sum 5", thrown.getMessage());
      assertTrue(node.requests.stream().noneMatch(request -> request.body().contains("put")));
    }
  }

  @Test
  void anExceptionIsNotPassedOnIfTheChecksCannotBeMade() throws IOException {
    try (var node = new ScriptedNode(ok(1, "1"), ok(1, "2"), problem(403, "forbidden"))) {
      var thrown = new ArithmeticException();
      Function<Transaction, Void> failing =
          tx -> {
            tx.get("a");
            tx.get("b");
            throw thrown;
          };
      var failed = assertThrows(NotDoneException.class, () -> node.keyspace().transact(failing));
      assertSame(thrown, failed.getSuppressed()[0]);
    }
  }

  @Test
  void tooManyStepsAWrongOptionAndALateWriteSendNothing() throws IOException {
    try (var node = new ScriptedNode(BOTH_HELD)) {
      Keyspace shop = node.keyspace();
      Function<Transaction, Transaction> large =
          tx -> {
            for (int i = 0; i < 512; i++) {
              tx.put("k" + i, "x").put("k" + i, "y");
            }
            return tx.delete("more");
          };
      assertEquals(
          "a transaction reads and writes up to 512 keys",
          assertThrows(IllegalStateException.class, () -> shop.transact(large)).getMessage());
      assertThrows(
          IllegalArgumentException.class,
          () -> shop.transact(tx -> tx.put("a", "x", Option.atLeastOnce())));
      assertThrows(
          IllegalArgumentException.class, () -> shop.transact(tx -> 1, Option.idempotencyKey("k")));
      Transaction ended = shop.transact(tx -> tx);
      assertThrows(IllegalStateException.class, () -> ended.put("a", "x"));
      assertEquals(List.of(), node.requests);
    }
  }

  @Test
  void anotherThreadDoesNotReadAKeyWhileAFunctionRunsAgainForIt() throws IOException {
    try (var node = new ScriptedNode(ok(1, "1"), CONFLICT, ok(2, "2"), BOTH_HELD, ok(3, "3"))) {
      Keyspace shop = node.keyspace();
      var read = new CompletableFuture<Long>();
      var other = new Thread(() -> read.complete(shop.transact(tx -> number(tx, "a"))));
      shop.transact(
          tx -> {
            if (increment(tx) == 3) {
              other.start();
              while (other.isAlive() && other.getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait();
              }
              assertEquals(3, node.requests.size());
            }
            return null;
          });
      assertEquals(3, read.join());
    }
  }

  @Test
  void checkedExceptionsAndErrorsCountOnlyIfTheChecksHold() throws IOException {
    for (Throwable thrown :
        List.of(new IOException(), new AssertionError(), new StackOverflowError())) {
      assertEquals(2, runsAfterInconsistentReads(thrown), thrown::toString);
    }
  }

  @Test
  void aWrappedUnknownOutcomeAndAnInterruptEndTheCall() throws IOException {
    assertEquals(
        1,
        runsAfterInconsistentReads(new CompletionException(new OutcomeUnknownException("lost"))));
    assertEquals(1, runsAfterInconsistentReads(new InterruptedException()));
  }

  @Test
  void anErrorFromOutsideTheFunctionEndsTheCall() throws IOException {
    for (Error error : List.of(new OutOfMemoryError(), new InternalError(), new LinkageError())) {
      assertEquals(1, runsAfterInconsistentReads(error), error::toString);
      assertEquals(1, runsAfterInconsistentReads(new CompletionException(error)), error::toString);
    }
  }

  @OnBothKindsOfThread
  void anInterruptedFunctionCommitsNothingAndKeepsItsException() throws IOException {
    var thrown = new IllegalStateException();
    try (var node = new ScriptedNode(ok(1, "1"))) {
      Keyspace shop = node.keyspace();
      Function<Transaction, Long> interrupted =
          tx -> {
            long sum = increment(tx) + number(tx, "b");
            Thread.currentThread().interrupt();
            return sum;
          };
      assertThrows(NotDoneException.class, () -> shop.transact(interrupted));
      assertTrue(Thread.interrupted());

      Function<Transaction, Void> failing = interrupted.andThen(sum -> throwUnchecked(thrown));
      assertSame(thrown, assertThrows(RuntimeException.class, () -> shop.transact(failing)));
      assertTrue(Thread.interrupted());
      assertTrue(node.requests.stream().allMatch(request -> request.line().startsWith("GET")));
    }
  }

  private int runsAfterInconsistentReads(Throwable thrown) throws IOException {
    try (var node =
        new ScriptedNode(ok(1, "1"), ok(1, "2"), CONFLICT, ok(2, "3"), ok(1, "2"), BOTH_HELD)) {
      Function<Transaction, Void> failing =
          tx -> {
            increment(tx);
            tx.get("b");
            return throwUnchecked(thrown);
          };
      assertSame(thrown, assertThrows(Throwable.class, () -> node.keyspace().transact(failing)));
      return runs.getAndSet(0);
    }
  }

  /** As a function in Kotlin does. */
  @SuppressWarnings("unchecked")
  private static <E extends Throwable> Void throwUnchecked(Throwable thrown) throws E {
    throw (E) thrown;
  }

  @Test
  void aRunIsNotRepeatedIfANestedCallMayHaveWritten() throws IOException {
    for (String answer : List.of(BOTH_HELD, problem(409, "superseded"))) {
      try (var node =
          new ScriptedNode(answer, ok(1, "1"), CONFLICT, answer, ok(2, "2"), BOTH_HELD)) {
        Keyspace other = node.keyspace();
        Function<Transaction, Long> outer =
            tx -> {
              try {
                other.transact(middle -> other.transact(inner -> inner.put("b", "x")));
              } catch (OutcomeUnknownException ignored) {
                // The write counts although the function hides it.
              }
              return increment(tx);
            };

        assertThrows(IllegalStateException.class, () -> node.keyspace().transact(outer));
        assertEquals(1, runs.getAndSet(0));
      }
    }
  }

  @Test
  void aNestedCallMayReadInAnyRunAndWriteInTheLast() throws IOException {
    try (var node =
        new ScriptedNode(ok(1, "1"), ok(1, "1"), CONFLICT, ok(2, "2"), ok(1, "1"), BOTH_HELD)) {
      Keyspace shop = node.keyspace();

      shop.transact(
          tx -> {
            boolean isLast = increment(tx) == 3;
            return shop.transact(
                inner -> inner.get("b").isPresent() && isLast ? inner.delete("b") : inner);
          });

      assertEquals(2, runs.get());
      assertEquals(7, node.requests.size());
    }
  }

  @Test
  void aDeadlineIsCheckedIfTheTtlWasReadAndTheNodeHasToldIt() throws IOException {
    String told = ScriptedNode.answer(200, "x", "ETag: \"3\"", "Kvorum-Deadline: none");
    try (var node = new ScriptedNode(told, told, ok(3, "x"), lines(200, HELD, HELD, HELD))) {
      node.keyspace()
          .transact(
              tx ->
                  List.of(
                      tx.get("read").flatMap(Entry::ttl),
                      tx.get("unread"),
                      tx.get("untold").flatMap(Entry::ttl)));

      assertEquals(
          """
          {"op":"check","key":"read","ifMatch":"\\"3\\"","ifDeadline":"none"}
          {"op":"check","key":"unread","ifMatch":"\\"3\\""}
          {"op":"check","key":"untold","ifMatch":"\\"3\\""}
          """,
          node.requests.get(3).body());
    }
  }
}
