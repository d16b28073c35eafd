package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.Kvorum;
import dev.kvorum.kvnode.http.RawConnection;
import dev.kvorum.kvnode.http.RawConnection.Response;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Requests that wait for their keys at real nodes. */
@Tag("process")
@Timeout(600)
class WaitProcessTest {

  private static final String FREE = "\r\nIf-None-Match: *";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private static Path folder;

  private static ProcessCluster cluster;

  @BeforeAll
  static void start() throws IOException {
    cluster = ProcessCluster.ready(folder, 3);
    cluster.awaitNewestLevel();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void putsGetTheKeyInTheirOrderAndOneThatHasGoneIsLeftOut() throws IOException {
    assertEquals(201, ask(0, "PUT line").status());
    try (var first = letWait(1, "PUT line?wait=5m" + FREE);
        var gone = letWait(2, "PUT line?wait=5m" + FREE);
        var last = letWait(0, "PUT line?wait=5m" + FREE)) {
      gone.close();
      awaitWaiters(2, 0);
      ask(0, "DELETE line");
      assertEquals(201, first.read().status());
      awaitWaiters(0, 1);
      assertEquals(204, first.exchange("DELETE /kv/default/line HTTP/1.1", new byte[0]).status());
      assertEquals(201, last.read().status());
    }
    Response late = ask(1, "PUT line?wait=50ms" + FREE);
    assertEquals(412, late.status());
    assertEquals(ask(1, "GET line").header("etag"), late.header("etag"));
  }

  @Test
  void aGetWaitsUntilTheKeyDiffersFromWhatItNames() throws IOException {
    assertEquals(404, ask(0, "GET config?wait=50ms").status());
    String etag;
    try (var missing = letWait(1, "GET config?wait=5m")) {
      etag = ask(0, "PUT config").header("etag");
      assertEquals(etag, missing.read().header("etag"));
    }
    String known = "\r\nIf-None-Match: " + etag;
    assertEquals(304, ask(2, "GET config?wait=50ms" + known).status());
    try (var present = letWait(2, "GET config?wait=5m" + known)) {
      ask(0, "DELETE config");
      assertEquals(404, present.read().status());
    }
  }

  @Test
  void whatCannotWaitIsRefused() throws IOException {
    for (String request :
        List.of(
            "PUT a?wait=1s",
            "PUT a?waited=1s" + FREE,
            "PUT a?wait=6m" + FREE,
            "GET a?wait=1s&consistency=stale",
            "GET a?wait=1s\r\nIf-None-Match: 7",
            "DELETE a?wait=1s")) {
      assertEquals(400, ask(0, request).status(), request);
    }
    cluster.admin(0, "PUT", "/admin/keyspaces/carts", "{\"mode\":\"leaderless\",\"shards\":1}");
    ProcessCluster.await(
        "a wait in a leaderless keyspace is refused",
        () ->
            RawHttp.once(cluster.clientPort(0), "GET", "/kv/carts/a?wait=1s", "")
                .body()
                .contains("needs-raft"));
  }

  @Test
  void aWorkerThatTakesItsLockAgainAtOnceStarvesNoOther() throws Exception {
    List<Integer> turns = new CopyOnWriteArrayList<>();
    try (var workers = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Callable<Boolean>> work = new ArrayList<>();
      for (int node = 0; node < 3; node++) {
        int worker = node;
        work.add(() -> takeTurns(worker, turns));
      }
      for (Future<Boolean> each : workers.invokeAll(work)) {
        each.get();
      }
    }
    for (int worker = 0; worker < 3; worker++) {
      assertTrue(Collections.frequency(turns, worker) >= 6, turns::toString);
    }
  }

  private static boolean takeTurns(int worker, List<Integer> turns) throws InterruptedException {
    String endpoint = "http://127.0.0.1:" + cluster.clientPort(worker);
    try (Kvorum client =
        Kvorum.builder().endpoints(endpoint).timeout(Duration.ofSeconds(30)).build()) {
      while (turns.size() < 30) {
        try (var _ =
            client.keyspace("default").lock("job", Duration.ofMinutes(1), Duration.ofMinutes(1))) {
          turns.add(worker);
          Thread.sleep(100);
        }
      }
    }
    return true;
  }

  @Test
  void aNodeThatStopsSendsItsWaitersAwayAndOthersKeepWaiting() throws Exception {
    assertEquals(201, ask(0, "PUT stop").status());
    try (var here = letWait(2, "PUT stop?wait=5m" + FREE);
        var elsewhere = letWait(1, "PUT stop?wait=5m" + FREE)) {
      cluster.stop(2);
      assertEquals(503, here.read().status());
      ask(0, "DELETE stop");
      assertEquals(201, elsewhere.read().status());
    } finally {
      cluster.start(2);
      cluster.awaitReady();
    }
  }

  private static Response ask(int node, String request) throws IOException {
    try (RawConnection connection = send(node, request)) {
      return connection.read();
    }
  }

  /** Returns when the request waits. */
  private static RawConnection letWait(int node, String request) throws IOException {
    int before = waiters(node);
    RawConnection connection = send(node, request);
    awaitWaiters(node, before + 1);
    return connection;
  }

  /**
   * @param request the method, the key with its query, and further lines of headers
   */
  private static RawConnection send(int node, String request) throws IOException {
    var connection = new RawConnection(new Socket("127.0.0.1", cluster.clientPort(node)), 60_000);
    String head = request.replaceFirst(" (\\S+)", " /kv/default/$1 HTTP/1.1");
    connection.send(
        RawConnection.latin1(head + "\r\nHost: 127.0.0.1\r\nContent-Length: 0\r\n\r\n"));
    return connection;
  }

  private static void awaitWaiters(int node, int count) {
    ProcessCluster.await(count + " requests wait at node " + node, () -> waiters(node) == count);
  }

  private static int waiters(int node) {
    return RawHttp.once(cluster.adminPort(node), "GET", "/metrics", "")
        .body()
        .lines()
        .filter(line -> line.startsWith("kvorum_waiters "))
        .mapToInt(line -> (int) Double.parseDouble(line.split(" ")[1]))
        .sum();
  }
}
