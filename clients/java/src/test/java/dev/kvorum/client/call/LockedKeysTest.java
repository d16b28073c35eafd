package dev.kvorum.client.call;

import static dev.kvorum.client.ScriptedNode.lines;
import static dev.kvorum.client.ScriptedNode.ok;
import static dev.kvorum.client.ScriptedNode.problem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.Keyspace;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.client.Option;
import dev.kvorum.client.ScriptedNode;
import dev.kvorum.client.ScriptedNode.Received;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls for keys that a transaction has locked. */
@Tag("gate")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LockedKeysTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final Set<String> refused = ConcurrentHashMap.newKeySet();
  private final Semaphore refusals = new Semaphore(0);
  private final Semaphore repeats = new Semaphore(0);
  private final CompletableFuture<Void> unlocked = new CompletableFuture<>();

  @AfterEach
  void unlock() {
    unlocked.complete(null);
  }

  @Test
  void anAttemptThatWaitsForALockIsNotGivenUpForANewLeader() throws Exception {
    var leaders = new CompletableFuture<Leaders>();
    List<Integer> abortable = new CopyOnWriteArrayList<>();
    unlock();
    try (var node =
            new ScriptedNode(
                request -> {
                  abortable.add(leaders.join().abortable.size());
                  return answer(request);
                });
        var transport =
            new Transport(
                new TransportSettings(
                    Endpoint.parseList(node.url()), Optional.empty(), 4, MINUTE, false));
        Call call = transport.begin(System.nanoTime() + MINUTE.toNanos())) {
      leaders.complete(new Leaders(transport, "shop"));
      call.follow(Optional.of(new Route(leaders.join(), 0, 1)));
      call.send("shop", Request.get("/kv/shop/locked"), Repetition.ALWAYS, answer -> true);
      assertEquals(List.of(1, 0), abortable);
    }
  }

  @Test
  void neitherACallNorABatchAvoidsTheNodeThatReportsALock() throws Exception {
    var held = new CompletableFuture<String>();
    unlock();
    try (var first = new ScriptedNode(this::answer);
        var second = new ScriptedNode(this::answer)) {
      Keyspace shop = first.client().endpoints(first.url(), second.url()).build().keyspace("shop");
      shop.put("locked", "x");
      assertEquals(List.of(2, 0), List.of(first.requests.size(), second.requests.size()));
    }
    try (var first =
            new ScriptedNode(
                request -> request.line().endsWith("held") ? held.join() : answer(request));
        var second = new ScriptedNode(this::answer)) {
      // With one connection, the two calls gather behind the held one.
      Keyspace shop =
          first
              .client()
              .endpoints(first.url(), second.url())
              .maxConnections(1)
              .build()
              .keyspace("shop");
      var ahead = shop.async().put("held", "x");
      while (first.requests.isEmpty()) {
        Thread.sleep(1);
      }
      var joined = List.of(shop.async().put("locked1", "x"), shop.async().put("locked2", "x"));
      held.complete(ok(1, ""));
      ahead.join();
      joined.forEach(CompletableFuture::join);
      assertEquals(List.of(3, 0), List.of(first.requests.size(), second.requests.size()));
    }
  }

  @Test
  void callsThatHaveMetALockShareAQuarterOfTheConnections() throws Exception {
    try (var node = new ScriptedNode(this::answer)) {
      Keyspace shop = node.client().maxConnections(4).build().keyspace("shop");
      List<CompletableFuture<?>> locked = new ArrayList<>();
      // The first calls go as plain requests, and the later ones as batches.
      for (int i = 0; i < 8; i++) {
        locked.add(shop.async().put("locked" + i, "x"));
        assertTrue(refusals.tryAcquire(20, TimeUnit.SECONDS), "call " + i + " is not sent");
      }
      repeats.acquire();
      shop.put("free", "x");
      shop.async().put("free", "x").join();
      Option brief = Option.timeout(Duration.ofSeconds(2));
      assertTrue(
          assertThrows(NotDoneException.class, () -> shop.put("locked", "x", brief))
              .is("in-transaction"));
      assertEquals(0, repeats.availablePermits(), "only one call waits at the node");

      unlock();
      locked.forEach(CompletableFuture::join);
    }
  }

  /** A request with "locked" is refused at first, and its repeat waits for the end of the lock. */
  private String answer(Received request) {
    String content = request.line() + request.body();
    boolean isRefused = content.contains("locked") && refused.add(content);
    if (isRefused) {
      refusals.release();
    } else if (content.contains("locked")) {
      repeats.release();
      unlocked.join();
    }
    if (!request.line().startsWith("POST")) {
      return isRefused ? problem(503, "in-transaction", "Retry-After: 1") : ok(1, "");
    }
    String reply =
        isRefused
            ? "{'status':503,'type':'urn:kvorum:problem:in-transaction'}"
            : "{'status':200,'etag':'1'}";
    return lines(200, request.body().lines().map(line -> reply).toArray(String[]::new));
  }
}
