package dev.kvorum.client;

import static dev.kvorum.client.ScriptedNode.BREAK;
import static dev.kvorum.client.ScriptedNode.answer;
import static dev.kvorum.client.ScriptedNode.lines;
import static dev.kvorum.client.ScriptedNode.ok;
import static dev.kvorum.client.ScriptedNode.problem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** The requests and results of calls on keys. */
@Timeout(300)
class KeyspaceTest {
  @Test
  void anEntryHasItsUnsignedVersionItsTtlAndItsAge() throws IOException {
    String value =
        answer(
            200,
            "x",
            "ETag: \"18446744073709551615\"",
            "Kvorum-Ttl-Ms: 9",
            "Kvorum-Staleness-Ms: 4");
    try (var node = new ScriptedNode(value)) {
      Option age = Option.maxStaleness(Duration.ofSeconds(1));
      Entry entry =
          node.keyspace().get("a", Option.consistency(Consistency.STALE), age).orElseThrow();
      assertEquals("a (version 18446744073709551615, 1 bytes)", entry.toString());
      assertTrue(entry.version().compareTo(new Version(1)) > 0);
      assertEquals(Optional.of(Duration.ofMillis(9)), entry.ttl());
      assertEquals(Optional.of(Duration.ofMillis(4)), entry.staleness());
      assertEquals(
          "GET /kv/shop/a?consistency=stale&max-staleness=1000ms", node.requests.get(0).line());
    }
  }

  @Test
  void anAddTellsARejectedNumberFromABound() throws IOException {
    String beyond = problem(409, "out-of-range");
    try (var node = new ScriptedNode(ok(7, "-3"), beyond, beyond, problem(409, "not-a-number"))) {
      Keyspace shop = node.keyspace();
      assertEquals(-3, shop.add("n", -3, Option.min(-5), Option.ttl(Duration.ofMinutes(1))));
      assertEquals("PATCH /kv/shop/n?add=-3&min=-5&ttl=60000ms", node.requests.get(0).line());
      assertEquals(OptionalLong.empty(), shop.tryAdd("n", 1));
      assertTrue(assertThrows(NotDoneException.class, () -> shop.add("n", 1)).is("out-of-range"));
      assertTrue(
          assertThrows(NotDoneException.class, () -> shop.tryAdd("n", 1)).is("not-a-number"));
    }
  }

  @Test
  void anUpdateReadsAgainAfterAFailedConditionButNotAfterAnUnknownOutcome() throws IOException {
    try (var node =
        new ScriptedNode(
            problem(404, "key-not-found"),
            problem(412, "precondition-failed", "ETag: \"4\""),
            ok(4, "a"),
            ok(5, ""),
            ok(5, "ab"),
            problem(409, "superseded"))) {
      Keyspace shop = node.keyspace();
      Entry written = shop.update("k", old -> old.orElse("") + "b");
      assertEquals("ab 5", written.text() + " " + written.version());
      assertEquals("*", node.requests.get(1).header("If-None-Match"));
      assertEquals("\"4\"", node.requests.get(3).header("If-Match"));
      assertThrows(OutcomeUnknownException.class, () -> shop.update("k", old -> "c"));
      assertEquals(6, node.requests.size());
    }
  }

  @Test
  void threadsTakeTurnsAtTheUpdateOfAKey() throws IOException {
    try (var node = new ScriptedNode(ok(4, "a"), ok(1, "x"), ok(2, ""), ok(5, ""))) {
      Keyspace shop = node.keyspace();
      shop.update(
          "k",
          old -> {
            CompletableFuture.runAsync(
                    () -> {
                      Option brief = Option.timeout(Duration.ofMillis(20));
                      assertThrows(
                          NotDoneException.class, () -> shop.update("k", same -> "b", brief));
                      assertEquals("y", shop.update("other", other -> "y").text());
                    })
                .join();
            return "c";
          });
      assertEquals(4, node.requests.size());
    }
  }

  @Test
  void aSourceOfTokensThatFailsAfterALostAttemptHidesNoOutcome() throws IOException {
    var tokens = new ArrayDeque<>(List.of("only"));
    try (var node = new ScriptedNode(BREAK, ok(5, ""))) {
      Keyspace shop = node.client().token(tokens::remove).build().keyspace("shop");
      assertEquals(new Version(5), shop.put("k", "v"));
    }
  }

  @Test
  void anAtomicBatchIsRepeatedAsOneWrite() throws IOException {
    String checked = "{'status':200,'etag':'\\'3\\''}";
    String whole =
        lines(200, checked, "{'status':201,'etag':'\\'4\\''}", "{'status':200,'value':'8'}");
    try (var node = new ScriptedNode(lines(200, checked), BREAK, whole)) {
      var committed =
          node.keyspace()
              .atomic()
              .check("{u}a", Condition.is(new Version(3)))
              .put("{u}a", "\"")
              .add("{u}n", 1, Option.max(9))
              .commit();
      assertEquals(Optional.of(new Version(4)), committed.version("{u}a"));
      assertEquals(8, committed.number("{u}n"));
      assertEquals(1, node.parameters("writer").stream().distinct().count());
      assertEquals(
          """
          {"op":"check","key":"{u}a","ifMatch":"\\"3\\""}
          {"op":"put","key":"{u}a","value64":"Ig"}
          {"op":"add","key":"{u}n","by":"1","max":"9"}
          """,
          node.requests.get(2).body());
    }
  }

  @Test
  void anAbortedBatchNamesItsFailedStep() throws IOException {
    String aborted =
        lines(
            412,
            "{'status':424,'type':'urn:kvorum:problem:not-done'}",
            "{'status':412,'etag':'\\'3\\'','type':'urn:kvorum:problem:precondition-failed'}");
    try (var node = new ScriptedNode(BREAK, aborted)) {
      AtomicBatch batch =
          node.keyspace().atomic().put("{u}a", "x").check("{u}b", Condition.absent());
      assertEquals(
          new AtomicResult.Aborted(
              1, "{u}b", new Problem(412, "precondition-failed", ""), Optional.of(new Version(3))),
          batch.tryCommit());
      assertTrue(assertThrows(NotDoneException.class, batch::commit).is("precondition-failed"));
    }
  }

  @Test
  void aWrongArgumentSendsNothing() throws IOException {
    try (var node = new ScriptedNode(BREAK)) {
      Keyspace shop = node.keyspace();
      for (Executable wrong :
          List.<Executable>of(
              () -> shop.get("a", Option.noTtl()),
              () -> shop.put("a", "x", Option.noTtl(), Option.ttl(Duration.ofDays(1))),
              () -> shop.putIf("a", "x", Condition.absent(), Option.atLeastOnce()),
              () -> shop.add("a", 1, Option.atLeastOnce()),
              () -> shop.put("a", "x", Option.idempotencyKey("a\r\nb")),
              () -> shop.atomic().put("a", "x", Option.w(Replicas.ONE)),
              () -> shop.deleteAll(Range.prefix("a").limit(1)),
              () -> Condition.is(Version.UNKNOWN),
              () -> Option.timeout(Duration.ofSeconds(61)))) {
        assertThrows(IllegalArgumentException.class, wrong);
      }
      assertTrue(node.connections.isEmpty());
    }
  }

  @Test
  void theListenerHearsOfEachCallAndCannotFailOne() throws IOException {
    List<String> heard = new ArrayList<>();
    CallListener listener =
        event -> {
          heard.add(event.operation() + " " + event.outcome() + " " + event.attempts());
          if (heard.size() == 1) {
            throw new IllegalStateException("expected by the test");
          }
        };
    try (var node =
        new ScriptedNode(BREAK, problem(404, "key-not-found"), problem(409, "superseded"))) {
      Kvorum kvorum = node.client().listener(listener).build();
      Keyspace shop = kvorum.keyspace("shop");
      assertFalse(shop.delete("a"));
      assertThrows(OutcomeUnknownException.class, () -> shop.put("a", "x"));
      kvorum.close();
      assertThrows(NotDoneException.class, () -> shop.get("a"));
      assertEquals(List.of("delete RESULT 2", "put UNKNOWN 1", "get NOT_DONE 0"), heard);
    }
  }

  @Test
  void anAddWithATtlTellsTheTimeLeftAlsoIfItIsOutOfRange() throws IOException {
    try (var node =
        new ScriptedNode(
            ScriptedNode.answer(200, "1", "ETag: \"7\"", "Kvorum-Ttl-Ms: 60000"),
            ScriptedNode.problem(409, "out-of-range", "Kvorum-Ttl-Ms: 1500"))) {
      Keyspace shop = node.keyspace();
      Duration minute = Duration.ofMinutes(1);

      assertEquals(
          new AddResult(OptionalLong.of(1), Optional.of(minute)),
          shop.tryAddWithTtl("a", 1, minute, Option.max(1)));
      assertEquals(
          new AddResult(OptionalLong.empty(), Optional.of(Duration.ofMillis(1500))),
          shop.async().tryAddWithTtl("a", 1, minute, Option.max(1)).join());
      assertEquals("PATCH /kv/shop/a?add=1&max=1&ttl-if-none=60000ms", node.requests.get(0).line());
    }
  }
}
