package dev.kvorum.client;

import static dev.kvorum.client.ScriptedNode.answer;
import static dev.kvorum.client.ScriptedNode.lines;
import static dev.kvorum.client.ScriptedNode.ok;
import static dev.kvorum.client.ScriptedNode.problem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@link Keyspace#update} keeps a key's TTL at each feature level. */
class KeptTtlTest {
  private static final String SESSION =
      answer(
          200,
          "old",
          "ETag: \"3\"",
          "Kvorum-Ttl-Ms: 60000",
          "Kvorum-Deadline: 99",
          "Kvorum-Keeps-Ttl: true");
  private static final String COMMITTED = lines(200, "{\"status\":200,\"etag\":\"\\\"4\\\"\"}");
  private static final String CONFLICT =
      lines(412, "{\"status\":412,\"type\":\"urn:kvorum:problem:precondition-failed\"}");

  private static String sessionAtLevel7(long millisLeft, String deadline) {
    return answer(
        200, "old", "ETag: \"3\"", "Kvorum-Ttl-Ms: " + millisLeft, "Kvorum-Deadline: " + deadline);
  }

  @Test
  void theNodesKeepTheTtlOnceOneHasSaidThatTheyCan() throws IOException {
    try (var node = new ScriptedNode(SESSION, ok(4, ""), ok(4, "new"), ok(5, ""))) {
      Keyspace shop = node.keyspace();
      shop.update("a", old -> "new");
      shop.update("a", old -> "newer");

      assertEquals(List.of("", "keep", "", "keep"), node.parameters("ttl"));
      assertEquals("true", node.requests.get(0).header("Kvorum-Want-Deadline"));
      assertEquals("", node.requests.get(2).header("Kvorum-Want-Deadline"));
    }
  }

  @Test
  void anOptionSetsTheTtlAndANewKeyGetsTheDefault() throws IOException {
    try (var node =
        new ScriptedNode(SESSION, ok(4, ""), problem(404, "key-not-found"), ok(5, ""))) {
      Keyspace shop = node.keyspace();
      shop.update("a", old -> "new", Option.ttl(Duration.ofSeconds(5)));
      shop.update("b", old -> "new");

      assertEquals(List.of("", "5000ms", "", ""), node.parameters("ttl"));
    }
  }

  @Test
  void belowLevel8TheTimeLeftIsWrittenUnlessATouchHasChangedIt() throws IOException {
    try (var node =
        new ScriptedNode(
            sessionAtLevel7(60_000, "99"), CONFLICT, sessionAtLevel7(1, "77"), COMMITTED)) {
      assertEquals("4", node.keyspace().update("a", old -> "new").version().toString());

      assertEquals("true", node.requests.get(3).parameter("atomic"));
      assertEquals(
          """
          {"op":"put","key":"a","value":"new","ifMatch":"\\"3\\"","ifDeadline":"77","ttlMs":1}
          """,
          node.requests.get(3).body());
    }
  }

  @Test
  void belowLevel8AValueThatFitsNoAtomicBatchKeepsItsTtlToo() throws IOException {
    try (var node = new ScriptedNode(sessionAtLevel7(1, "99"), ok(4, ""))) {
      node.keyspace().update("a", old -> "x".repeat(1 << 20));

      assertTrue(node.requests.get(1).line().startsWith("PUT "));
      assertEquals("1000ms", node.requests.get(1).parameter("ttl"));
    }
  }

  /** A request would round the rest up to 1 s, and frequent updates would keep the key alive. */
  @Test
  void belowLevel5AnUpdateProlongsNoLastMoment() throws IOException {
    try (var node =
        new ScriptedNode(answer(200, "old", "ETag: \"3\"", "Kvorum-Ttl-Ms: 1"), COMMITTED)) {
      node.keyspace().update("a", old -> "new");

      assertEquals(
          """
          {"op":"put","key":"a","value":"new","ifMatch":"\\"3\\"","ttlMs":1}
          """,
          node.requests.get(1).body());
    }
  }

  @Test
  void onlyAPutTakesTheOption() throws IOException {
    try (var node = new ScriptedNode()) {
      Keyspace shop = node.keyspace();

      assertThrows(IllegalArgumentException.class, () -> shop.add("a", 1, Option.keepTtl()));
    }
  }
}
