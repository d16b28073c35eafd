package dev.kvorum.client;

import static dev.kvorum.client.WatchRules.Position.CHANGES;
import static dev.kvorum.client.http.ScriptedServer.problem;
import static dev.kvorum.client.http.ScriptedServer.response;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class WatchTest {
  private static final String EVENTS = "Content-Type: text/event-stream";
  static final String LISTED = "event: listed\nid: listed\ndata: {}\n\n";
  static final String FORBIDDEN = problem(403, "forbidden");
  private static final String GONE = "event: gone\nid\ndata: {\"reason\":\"history-gone\"}\n\n";

  private final Calls calls = new Calls();

  /** One that ends after these events. */
  static String stream(String events) {
    return response(200, events, EVENTS);
  }

  static String put(String key, String value) {
    return "data: {\"type\":\"put\",\"key\":\"%s\",\"value\":\"%s\",\"etag\":\"\\\"7\\\"\"}\n\n"
        .formatted(key, value);
  }

  private static class Calls implements WatchListener {
    final List<String> all = new CopyOnWriteArrayList<>();
    final CompletableFuture<Throwable> error = new CompletableFuture<>();

    @Override
    public void onChange(Change change) {
      all.add(change + change.entry().map(entry -> "=" + entry.text()).orElse(""));
    }

    @Override
    public void onListed() {
      all.add("listed");
    }

    @Override
    public void onReset() {
      all.add("reset");
    }

    @Override
    public void onError(Throwable cause) {
      error.complete(cause);
    }

    String problem() throws Exception {
      return ((NotDoneException) error.get()).problem().orElseThrow().type();
    }
  }

  @Test
  void itResumesBehindTheLastWholeEventUntilAnAnswerIsFinal() throws Exception {
    try (var node =
        new ScriptedNode(
            stream("id: one\n\nid: two\n" + put("a", "1") + "id: cut\ndata: {\"ty"),
            response(502, ""),
            problem(401, "unauthenticated"),
            stream("id: three\ndata: {\"type\":\"expire\",\"key\":\"a\"}\n\n"),
            stream("event: newer\nid: four\ndata: text\n\n"),
            FORBIDDEN)) {
      Watch watch = node.keyspace().watch("a/ü", From.NOW, calls);
      assertEquals("forbidden", calls.problem());
      assertEquals(List.of("PUT a=1", "EXPIRE a"), calls.all);
      assertEquals(List.of("now", "two", "two", "two", "three", "four"), node.parameters("from"));
      assertEquals(Optional.of("four"), watch.cursor());
      assertTrue(node.requests.get(0).head().contains("prefix=a%2F%C3%BC"));
      assertFalse(node.requests.get(0).head().contains("Accept:"));
    }
  }

  @Test
  void aWatchOfAllChangesHasVersionsAndCursorsAndNeverSkipsAGap() throws Exception {
    String deletion =
        "id: two\ndata: {\"type\":\"delete\",\"key\":\"a\",\"etag\":\"\\\"8\\\"\"}\n\n";
    var listener =
        new Calls() {
          @Override
          public void onChange(Change change) {
            all.add(change + " " + change.version().orElseThrow());
          }

          @Override
          public void onCursor(String cursor) {
            all.add("at " + cursor);
          }
        };
    try (var node =
        new ScriptedNode(stream(put("a", "1") + LISTED + deletion + "id: two\n\n" + GONE))) {
      node.keyspace().watchAll("", From.START, listener);

      assertEquals("history-gone", listener.problem());
      assertEquals(List.of("PUT a 7", "listed", "at listed", "DELETE a 8", "at two"), listener.all);
      assertEquals(List.of("all"), node.parameters("changes"));
    }
  }

  @Test
  void itHasNotBegunWithoutAPosition() throws IOException {
    try (var node = new ScriptedNode(stream(""), problem(409, "history-off"))) {
      assertTrue(
          assertThrows(NotDoneException.class, () -> node.keyspace().watch("", From.NOW, calls))
              .is("history-off"));
      assertFalse(calls.error.isDone());
    }
  }

  @Test
  void fromStartListsAgainAfterABreakInTheListAndAfterMissedChanges() throws Exception {
    try (var node =
        new ScriptedNode(
            stream(put("a", "1")),
            stream(LISTED + GONE),
            stream(LISTED),
            problem(410, "history-gone"),
            stream(put("b", "2") + LISTED),
            FORBIDDEN)) {
      node.keyspace().watch("", From.START, calls);
      assertEquals("forbidden", calls.problem());
      assertEquals(
          List.of("PUT a=1", "reset", "listed", "reset", "listed", "reset", "PUT b=2", "listed"),
          calls.all);
      assertEquals(
          List.of("start", "start", "start", "listed", "start", "listed"), node.parameters("from"));
    }
  }

  @Test
  void aListCursorStaysInTheClientAndOnlyANewListIsAWarning() throws Exception {
    var listener =
        new Calls() {
          @Override
          public void onCursor(String cursor) {
            all.add("at " + cursor);
          }

          @Override
          public void onRetry(KvorumException cause) {
            all.add("retry");
          }
        };
    try (var node =
        new ScriptedNode(
            stream("id: l1\n" + put("a", "1")),
            stream("id: l2\n" + put("b", "1")),
            problem(410, "history-gone"),
            stream("id: l3\n" + put("a", "2")),
            FORBIDDEN)) {
      Keyspace shop = node.client().warnings(listener.all::add).build().keyspace("shop");
      Watch watch = shop.watch("", From.START, listener);

      assertEquals("forbidden", listener.problem());
      assertEquals(
          List.of(
              "PUT a=1",
              "PUT b=1",
              "the watch in keyspace shop lists all keys again",
              "reset",
              "PUT a=2"),
          listener.all);
      assertEquals(Optional.empty(), watch.cursor());
    }
  }

  @Test
  void aMirrorKeepsTheKeysOfAListThatGoesOn() throws Exception {
    try (var node =
            new ScriptedNode(
                stream("id: l1\n" + put("a", "1")), stream(put("b", "2") + LISTED), stream(""));
        Mirror mirror = node.keyspace().mirror("")) {
      assertEquals(Map.of("a", "1", "b", "2"), mirror.toMap());
      assertEquals(List.of("start", "l1"), node.parameters("from").subList(0, 2));
    }
  }

  @Test
  void otherWatchesFailAfterMissedChanges() throws Exception {
    try (var node = new ScriptedNode(stream(GONE))) {
      node.keyspace().watch("", From.cursor("old"), calls);
      assertEquals("history-gone", calls.problem());
      assertEquals(List.of("old"), node.parameters("from"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"text", "{\"type\":\"rename\",\"key\":\"a\"}", "{\"type\":\"put\"}"})
  void anUnreadableChangeIsNotSkipped(String data) throws Exception {
    try (var node = new ScriptedNode(stream("id: two\ndata: " + data + "\n\n"))) {
      Watch watch = node.keyspace().watch("", From.cursor("one"), calls);
      assertTrue(calls.error.get().getMessage().contains("unreadable"));
      assertEquals(Optional.of("one"), watch.cursor());
    }
  }

  @Test
  void aListenerThatThrowsEndsTheWatchBeforeItsChange() throws Exception {
    var thrown = new NotDoneException("a call of the listener");
    var throwing =
        new Calls() {
          @Override
          public void onChange(Change change) {
            throw thrown;
          }
        };
    try (var node = new ScriptedNode(stream("id: one\n\nid: two\n" + put("a", "1")))) {
      Watch watch = node.keyspace().watch("", From.NOW, throwing);
      assertSame(thrown, throwing.error.get());
      assertEquals(Optional.of("one"), watch.cursor());
    }
  }

  @OnBothKindsOfThread
  void closingTheClientEndsAWatchWithoutAnError() throws Exception {
    var thread = new CompletableFuture<Thread>();
    var noting =
        new Calls() {
          @Override
          public void onListed() {
            thread.complete(Thread.currentThread());
          }
        };
    try (var node = new ScriptedNode("HTTP/1.1 200 OK\r\n" + EVENTS + "\r\n\r\n" + LISTED)) {
      Kvorum client = node.client().build();
      client.keyspace("shop").watch("", From.START, noting);
      thread.get();
      client.close();
      thread.get().join();
      assertFalse(noting.error.isDone());
      assertThrows(
          NotDoneException.class, () -> client.keyspace("shop").watch("", From.NOW, calls));
    }
  }

  @Test
  void aRejectedTokenIsTriedForTwoMinutesOnEnd() {
    var rules = new WatchRules(new WatchRequest(new byte[0], From.NOW, false));
    var rejected = Optional.of(new Problem(401, "unauthenticated", ""));
    long minute = Duration.ofMinutes(1).toNanos();
    assertEquals(WatchRules.Step.RESUME, rules.after(rejected, CHANGES, 0));
    rules.connected();
    assertEquals(WatchRules.Step.RESUME, rules.after(rejected, CHANGES, 5 * minute));
    assertEquals(WatchRules.Step.RESUME, rules.after(rejected, CHANGES, 7 * minute - 1));
    assertEquals(WatchRules.Step.FAIL, rules.after(rejected, CHANGES, 7 * minute));
  }

  /** As a listener in Kotlin may. */
  @SuppressWarnings("unchecked")
  static <T extends Throwable> void throwUnchecked(Throwable checked) throws T {
    throw (T) checked;
  }

  @Test
  void aCheckedExceptionOfTheListenerIsReported() throws Exception {
    var thrown = new IOException();
    var throwing =
        new Calls() {
          @Override
          public void onListed() {
            throwUnchecked(thrown);
          }
        };
    try (var node = new ScriptedNode(stream(LISTED))) {
      node.keyspace().watch("", From.START, throwing);
      assertSame(thrown, throwing.error.get());
    }
  }

  @OnBothKindsOfThread
  void aListenerThatFailsBecauseItsClientIsClosedGetsNoError() throws Exception {
    var thread = new CompletableFuture<Thread>();
    try (var node = new ScriptedNode(stream(LISTED))) {
      Kvorum client = node.client().build();
      var closing =
          new Calls() {
            @Override
            public void onListed() {
              thread.complete(Thread.currentThread());
              client.close();
              client.keyspace("shop").get("a");
            }
          };
      client.keyspace("shop").watch("", From.START, closing);
      thread.get().join();
      assertFalse(closing.error.isDone());
    }
  }
}
