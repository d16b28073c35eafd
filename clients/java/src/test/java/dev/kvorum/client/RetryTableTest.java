package dev.kvorum.client;

import static dev.kvorum.client.ScriptedNode.BREAK;
import static dev.kvorum.client.ScriptedNode.answer;
import static dev.kvorum.client.ScriptedNode.ok;
import static dev.kvorum.client.ScriptedNode.problem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules for repeats beyond those of {@link SharedCasesTest}. */
@Timeout(300)
class RetryTableTest {
  private static final String OK = ok(7, "");

  @ParameterizedTest
  @CsvSource({
    "503 no-leader, RESULT 2",
    "400 needs-raft, NOT_DONE 1",
    "503 foreign, UNKNOWN 1",
    "break, UNKNOWN 1"
  })
  void aWriteWithSeveralETagsHasNoWriter(String first, String expected) throws IOException {
    assertEquals(
        expected, outcome(shop -> shop.putIf("a", "x", Condition.ifMatch("\"1\", \"2\"")), first));
  }

  @Test
  void aRepeatHasTheSameNumberAndTheNextWriteAHigherOne() throws IOException {
    try (var node = new ScriptedNode(BREAK, problem(503, "idempotency-table-full"), OK)) {
      Keyspace shop = node.keyspace();
      shop.put("a", "x");
      shop.put("b", "x");
      String id = node.parameters("writer").get(0).split("\\.")[0];
      assertTrue(id.matches("[A-Za-z0-9_-]{22}"), id);
      assertEquals(List.of(id + ".1", id + ".1", id + ".1", id + ".2"), node.parameters("writer"));
      assertEquals(Set.of("3000ms"), Set.copyOf(node.parameters("timeout")));
      node.keyspace().put("a", "x");
      assertFalse(node.parameters("writer").get(4).startsWith(id));
    }
  }

  @Test
  void aKeyspaceThatHasRefusedWritersGetsNoneAndItsLostWritesAreNotRepeated() throws IOException {
    try (var node = new ScriptedNode(problem(400, "needs-raft"), OK, BREAK, OK)) {
      Kvorum kvorum = node.client().build();
      kvorum.keyspace("carts").put("a", "x");
      assertThrows(OutcomeUnknownException.class, () -> kvorum.keyspace("carts").put("a", "y"));
      kvorum.keyspace("shop").put("a", "x");
      assertEquals(List.of(true, false, false, true), haveWriters(node));
    }
  }

  @Test
  void aRejectionThatTheWriterHasNotCausedLeavesWritersInUse() throws IOException {
    String bad = problem(400, "bad-parameter");
    try (var node = new ScriptedNode(bad, bad, OK)) {
      Keyspace shop = node.keyspace();
      var failed = assertThrows(NotDoneException.class, () -> shop.put("a", "x"));
      assertEquals(Optional.of(new Problem(400, "bad-parameter", "Details.")), failed.problem());
      assertEquals(Optional.of(node.url()), failed.endpoint());
      shop.put("a", "x");
      assertEquals(List.of(true, false, true), haveWriters(node));
    }
  }

  @Test
  void atLeastOnceIsRepeatedWithoutAWriter() throws IOException {
    Consumer<Keyspace> put = shop -> shop.put("a", "x", Option.atLeastOnce());
    assertEquals("RESULT 4", outcome(put, "break", "400 needs-raft", "break"));
    assertEquals("UNKNOWN 3", outcome(put, "400 needs-raft", "break", "507 disk-full"));
  }

  @Test
  void aLockIsTakenWithoutARecordWhileThereIsNoRoomForOne() throws IOException {
    try (var node =
        new ScriptedNode(
            request ->
                request.parameter("writer").isEmpty() && request.header("Idempotency-Key").isEmpty()
                    ? OK
                    : problem(503, "idempotency-table-full"))) {
      node.keyspace().tryLock("job", Duration.ofMinutes(1), Duration.ZERO).orElseThrow().close();
      assertEquals(
          List.of("PUT", "PUT", "PUT", "DELETE", "DELETE"),
          node.requests.stream().map(request -> request.line().split(" ")[0]).toList());
    }
  }

  private static List<Boolean> haveWriters(ScriptedNode node) {
    return node.parameters("writer").stream().map(id -> !id.isEmpty()).toList();
  }

  /** After these answers the node succeeds. */
  private static String outcome(Consumer<Keyspace> call, String... answers) throws IOException {
    String[] script =
        Stream.concat(Stream.of(answers).map(RetryTableTest::script), Stream.of(OK))
            .toArray(String[]::new);
    try (var node = new ScriptedNode(script)) {
      String outcome = "RESULT";
      try {
        call.accept(node.keyspace());
      } catch (NotDoneException e) {
        outcome = "NOT_DONE";
      } catch (OutcomeUnknownException e) {
        outcome = "UNKNOWN";
      }
      return outcome + " " + node.requests.size();
    }
  }

  private static String script(String answer) {
    if (answer.equals("break")) {
      return BREAK;
    }
    int status = Integer.parseInt(answer.substring(0, 3));
    return answer.endsWith("foreign")
        ? answer(status, "<html>", "Content-Type: text/html", "Location: /kv/shop/b")
        : problem(status, answer.substring(4));
  }
}
