package dev.kvorum.client;

import static dev.kvorum.client.ScriptedNode.SILENCE;
import static dev.kvorum.client.ScriptedNode.ok;
import static dev.kvorum.client.ScriptedNode.problem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls among nodes that are down, busy or silent. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FailoverTest {
  private static final String OK = ok(7, "");
  private static final Option SHORT = Option.timeout(Duration.ofMillis(200));

  /** Keeps its port from others, and takes no connection. */
  private static Socket deadNode() throws IOException {
    var socket = new Socket();
    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    return socket;
  }

  @Test
  void aCallPassesOverADeadNodeAndABusyOneAndTheNextCallStaysAway() throws IOException {
    try (var dead = deadNode();
        var busy = new ScriptedNode(problem(503, "busy", "Retry-After: 50"));
        var good = new ScriptedNode(OK)) {
      Keyspace shop =
          good.client()
              .endpoints("127.0.0.1:" + dead.getLocalPort(), busy.url(), good.url())
              .build()
              .keyspace("shop");
      shop.put("a", "x");
      shop.put("a", "y");
      assertEquals(List.of(1, 2), List.of(busy.requests.size(), good.requests.size()));
      assertEquals(1, good.connections.size());
    }
  }

  @Test
  void retryAfterHoldsBackItsCallButNoOther() throws IOException {
    try (var node = new ScriptedNode(problem(503, "busy", "Retry-After: 60"), OK)) {
      Keyspace shop = node.keyspace();
      assertTrue(assertThrows(NotDoneException.class, () -> shop.put("a", "x")).is("busy"));
      assertEquals(1, node.requests.size());
      shop.put("a", "x");
    }
  }

  @Test
  void withoutAConnectionAWriteIsNotDone() throws IOException {
    try (var dead = deadNode()) {
      var attempts = new AtomicReference<Integer>();
      KvorumBuilder client =
          Kvorum.builder()
              .endpoints("127.0.0.1:" + dead.getLocalPort())
              .listener(event -> attempts.set(event.attempts()));
      Keyspace patient = client.build().keyspace("shop");
      assertThrows(NotDoneException.class, () -> patient.put("a", "x", SHORT));
      Keyspace hasty = client.failWhenUnreachable().build().keyspace("shop");
      var failed = assertThrows(NotDoneException.class, () -> hasty.put("a", "x"));
      assertTrue(failed.getMessage().contains("connection refused"), failed::getMessage);
      assertEquals(Optional.empty(), failed.endpoint());
      assertEquals(1, attempts.get());
    }
  }

  @Test
  void theDeadlineEndsASilenceAndABlockedSend() throws IOException {
    // It never accepts, so nothing reads.
    try (var deaf = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Keyspace shop =
          Kvorum.builder().endpoints("127.0.0.1:" + deaf.getLocalPort()).build().keyspace("shop");
      for (int bytes : List.of(1, 16 << 20)) {
        var failed =
            assertThrows(KvorumException.class, () -> shop.put("a", new byte[bytes], SHORT));
        // On a busy machine the time may be over before the send.
        assertEquals(failed.endpoint().isPresent(), failed instanceof OutcomeUnknownException);
        assertTrue(failed.getMessage().matches(".*(in time|timeout).*"), failed::getMessage);
      }
    }
  }

  @OnBothKindsOfThread
  void anInterruptAfterALostAnswerLeavesTheOutcomeUnknown() throws IOException {
    Thread caller = Thread.currentThread();
    try (var node =
        new ScriptedNode(
            request -> {
              caller.interrupt();
              return ScriptedNode.BREAK;
            })) {
      Keyspace shop = node.keyspace();
      assertThrows(OutcomeUnknownException.class, () -> shop.put("a", "x"));
      assertThrows(NotDoneException.class, () -> shop.put("a", "x"));
      assertTrue(Thread.interrupted());
      assertEquals(1, node.requests.size());
    }
  }

  @Test
  void aCallThatFindsNoFreeConnectionIsNotDone() throws IOException {
    var arrived = new CompletableFuture<Boolean>();
    try (var node = new ScriptedNode(request -> arrived.complete(true) ? SILENCE : OK)) {
      Keyspace shop = node.client().maxConnections(1).build().keyspace("shop");
      // Not repeated, so it keeps the only connection.
      var first = shop.async().putIf("a", "x", Condition.ifMatch("\"1\", \"2\""));
      arrived.join();
      assertThrows(NotDoneException.class, () -> shop.put("b", "x", SHORT));
      assertFalse(first.isDone());
      assertEquals(1, node.connections.size());
    }
  }

  @Test
  void aRejectedTokenIsReplacedOnlyByAnother() throws IOException {
    var token = new AtomicReference<>("old");
    try (var node =
        new ScriptedNode(
            request -> {
              token.set("new");
              return problem(401, "unauthenticated");
            })) {
      Keyspace shop = node.client().token(token::get).build().keyspace("shop");
      assertThrows(NotDoneException.class, () -> shop.put("a", "x"));
      assertEquals(
          List.of("Bearer old", "Bearer new"),
          node.requests.stream().map(request -> request.header("Authorization")).toList());
    }
  }
}
