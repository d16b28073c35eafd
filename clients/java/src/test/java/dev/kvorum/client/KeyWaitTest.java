package dev.kvorum.client;

import static dev.kvorum.client.ScriptedNode.BREAK;
import static dev.kvorum.client.ScriptedNode.SILENCE;
import static dev.kvorum.client.ScriptedNode.answer;
import static dev.kvorum.client.ScriptedNode.lines;
import static dev.kvorum.client.ScriptedNode.ok;
import static dev.kvorum.client.ScriptedNode.problem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Waits, heads and renewing reads whose answers are lost, or are not those of a node. */
@Timeout(300)
class KeyWaitTest {
  private static final Option LONG_WAIT = Option.waitUpTo(Duration.ofHours(1));

  @Test
  void aWaitGoesOnAfterTheLossOfItsNode() throws IOException {
    try (var node = new ScriptedNode(BREAK, problem(412, "precondition-failed"), ok(7, ""))) {
      assertTrue(node.keyspace().putIf("a", "x", Condition.absent(), LONG_WAIT).isWritten());
      assertEquals(List.of("10000ms", "1ms", "10000ms"), node.parameters("wait"));
      List<String> writers = node.parameters("writer");
      assertEquals(writers.get(0), writers.get(1));
      assertNotEquals(writers.get(1), writers.get(2));
    }
  }

  @Test
  void closingTheClientEndsAWait() throws Exception {
    var arrived = new CompletableFuture<>();
    try (var node =
        new ScriptedNode(
            request -> {
              arrived.complete(request);
              return SILENCE;
            })) {
      Kvorum kvorum = node.client().build();
      var read = CompletableFuture.supplyAsync(() -> kvorum.keyspace("shop").get("a", LONG_WAIT));
      arrived.get();
      kvorum.close();
      var failed = assertThrows(ExecutionException.class, () -> read.get(20, TimeUnit.SECONDS));
      assertInstanceOf(NotDoneException.class, failed.getCause());
    }
  }

  @Test
  void anAsynchronousCallTakesNoWait() throws IOException {
    try (var node = new ScriptedNode(ok(7, ""))) {
      AsyncKeyspace keys = node.keyspace().async();
      assertThrows(IllegalArgumentException.class, () -> keys.get("a", LONG_WAIT));
    }
  }

  @Test
  void the404OfAProxyIsNoMissingKeyForAHead() throws IOException {
    try (var node = new ScriptedNode(answer(404, ""))) {
      assertThrows(NotDoneException.class, () -> node.keyspace().head("a"));
      assertEquals(2, node.requests.size());
    }
  }

  @Test
  void aRenewingReadIsRepeatedWithItsWriter() throws IOException {
    String touched = "{'status':200,'etag':'\\'7\\''}";
    String value = touched.replace("}", ",'value':'ada'}");
    try (var node = new ScriptedNode(BREAK, lines(200, value, touched, "{'lines':2,'failed':0}"))) {
      assertEquals(
          "ada", node.keyspace().getAndTouch("a", Duration.ofHours(1)).orElseThrow().text());
      List<String> writers = node.parameters("writer");
      assertNotEquals("", writers.get(0));
      assertEquals(List.of(writers.get(0), writers.get(0)), writers);
    }
  }
}
