package dev.kvorum.client;

import static dev.kvorum.client.Polling.await;
import static dev.kvorum.client.ScriptedNode.answer;
import static dev.kvorum.client.ScriptedNode.ok;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.call.Leaders;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The process can start no further thread, or meets another {@link Error}. */
@Timeout(300)
class NoThreadTest {
  private static final Duration TTL = Duration.ofMinutes(10);

  private final AtomicInteger threadsLeft = new AtomicInteger(Integer.MAX_VALUE);

  /** Java asks it whenever the test's thread makes another. */
  private final ThreadLocal<Boolean> threadLimit =
      new InheritableThreadLocal<>() {
        @Override
        protected Boolean childValue(Boolean isLimited) {
          if (isLimited && threadsLeft.getAndDecrement() <= 0) {
            throw new OutOfMemoryError("unable to create native thread");
          }
          return false;
        }
      };

  private final ScriptedNode node =
      new ScriptedNode(
          request ->
              request.line().startsWith("DELETE") ? answer(204, "", "ETag: \"8\"") : ok(7, ""));
  private final Kvorum client = node.client().build();
  private final Keyspace shop = client.keyspace("shop");

  NoThreadTest() throws IOException {}

  private void allowThreads(int count) {
    threadsLeft.set(count);
    threadLimit.set(true);
  }

  @AfterEach
  void close() throws IOException {
    threadLimit.remove();
    client.close();
    node.close();
  }

  private List<String> lines() {
    return node.requests.stream().map(request -> request.line().replaceAll("\\?.*", "")).toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aLockThatCannotBeRenewedIsReleased(int threads) {
    allowThreads(threads);

    assertThrows(OutOfMemoryError.class, () -> shop.lock("a", TTL, TTL));

    assertEquals(List.of("PUT /kv/shop/a", "DELETE /kv/shop/a"), lines());
  }

  @OnBothKindsOfThread
  void anInterruptedHolderReleasesItsLock() throws IOException {
    // The JDK starts threads of its own when a virtual thread first waits for a socket.
    try (var idle = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      idle.setSoTimeout(100);
      assertThrows(SocketTimeoutException.class, idle::accept);
    }
    Lock lock = shop.lock("a", TTL, TTL);
    allowThreads(0);
    Thread.currentThread().interrupt();

    assertTrue(lock.release());
    assertTrue(Thread.interrupted());
  }

  @Test
  void aHolderLearnsThatItsLockIsLost() {
    Lock lock = shop.lock("a", TTL, TTL);
    allowThreads(0);

    client.close();

    assertEquals("the client is closed", lock.lost().getNow("held"));
  }

  @Test
  void anAsynchronousCallFailsAndIsNotSentLater() {
    allowThreads(0);
    var refused = shop.async().put("a", "x");
    allowThreads(Integer.MAX_VALUE);

    assertInstanceOf(
        NotDoneException.class, assertThrows(CompletionException.class, refused::join).getCause());
    shop.async().put("b", "x").join();
    assertEquals(List.of("PUT /kv/shop/b"), lines());
  }

  @Test
  void blockingCallsWorkAndAskForRoutesLater() {
    allowThreads(0);
    for (int i = 0; i < Leaders.CALLS_PER_REFRESH; i++) {
      shop.put("a", "x");
    }
    allowThreads(Integer.MAX_VALUE);

    await(() -> shop.put("a", "x").isKnown() && node.routeQuestions.get() > 0);
  }

  @Test
  void anErrorWhileALockOrAWatchBeginsReachesTheCallerAsItIs() {
    var error = new InternalError();
    Keyspace broken =
        node.client()
            .token(
                () -> {
                  throw error;
                })
            .build()
            .keyspace("shop");

    assertSame(error, assertThrows(Error.class, () -> broken.lock("a", TTL, TTL)));
    assertSame(error, assertThrows(Error.class, () -> broken.watch("", From.NOW, change -> {})));
  }
}
