package dev.kvorum.kvnode.http;

import static dev.kvorum.kvnode.http.RawConnection.latin1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scans with {@code snapshot=true}. */
class SnapshotsOverHttpTest {

  private static final String SNAPSHOT = "GET /kv/default?snapshot=true";

  private final TestServers servers = new TestServers();
  private final FakeStore store = servers.store;

  @AfterEach
  void eachSnapshotIsClosed() throws InterruptedException {
    try (servers) {
      assertTrue(
          store.snapshotsClosed.tryAcquire(store.snapshotsOpened.get(), 20, TimeUnit.SECONDS));
    }
  }

  private void fill(int rows) {
    for (int i = 0; i < rows; i++) {
      store.rows.put(latin1("k/%05d".formatted(i)), new FakeStore.Row(latin1("v"), 1));
    }
  }

  @Test
  void allPagesOfAResponseAreOfOneMoment() throws IOException {
    fill(3_000);
    store.pages =
        _ -> {
          store.rows.clear();
          return Optional.empty();
        };
    String rows = servers.client(SNAPSHOT).text();
    assertEquals(3_000, rows.lines().count());
    assertFalse(rows.contains("cursor"));
    assertEquals(1, store.snapshotsOpened.get());
  }

  @Test
  void aLargerOneEndsWithACursorThatContinuesNoSnapshot() throws IOException {
    fill(10_001);
    var lines = servers.client(SNAPSHOT).text().lines().toList();
    assertEquals(10_001, lines.size());
    String cursor = lines.getLast().replaceAll("\\{\"cursor\":\"(.*)\"}", "$1");
    servers.client(SNAPSHOT + "&cursor=" + cursor).assertSays(400, "no cursor continues");
  }

  @Test
  void itCountsAndListsFolders() throws IOException {
    fill(3);
    assertEquals("{\"count\":3,\"bytes\":3}\n", servers.client(SNAPSHOT + "&count=true").text());
    assertEquals("{\"folder\":\"k/\"}\n", servers.client(SNAPSHOT + "&delimiter=/").text());
    assertEquals(200, servers.client("GET /kv/default?snapshot=false").status());
    assertEquals(2, store.snapshotsOpened.get());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"consistency=lease", "consistency=stale&max-staleness=1s", "r=one", "key64=YQ"})
  void whatDoesNotFitMakesNoSnapshot(String parameters) throws IOException {
    assertEquals(400, servers.client(SNAPSHOT + "&" + parameters).status());
    assertEquals(0, store.snapshotsOpened.get());
  }

  @Test
  void refusalsHaveTheirStatus() throws IOException {
    store.pages = _ -> Optional.of(new ScanResult.Refused(new Outcome.Busy(Limit.REPLICA_QUEUE)));
    assertEquals(503, servers.client(SNAPSHOT).status());
    store.pages = _ -> Optional.of(new ScanResult.Refused(new Outcome.FeatureNotEnabled()));
    assertEquals(501, servers.client(SNAPSHOT).status());
    store.isLeaderless = true;
    assertTrue(servers.client(SNAPSHOT).text().contains(":needs-raft\""));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aFaultInAPageClosesIt(int faulty) throws IOException {
    fill(3_000);
    var reached = new CompletableFuture<Boolean>();
    store.pages =
        page -> {
          if (page == faulty) {
            reached.complete(true);
            throw new IllegalStateException("on purpose");
          }
          return Optional.empty();
        };
    try (var connection = servers.connect()) {
      connection.send(latin1(SNAPSHOT + " HTTP/1.1\r\nHost: localhost\r\n\r\n"));
      reached.orTimeout(20, TimeUnit.SECONDS).join();
    }
  }

  @Test
  void aClientThatLeavesBeforeTheAnswerClosesIt() throws IOException {
    fill(10_000);
    var reached = new CompletableFuture<Boolean>();
    var gone = new CompletableFuture<Optional<ScanResult>>();
    store.pages =
        _ -> {
          reached.complete(true);
          return gone.join();
        };
    try (var connection = servers.connect()) {
      connection.send(latin1(SNAPSHOT + " HTTP/1.1\r\nHost: localhost\r\n\r\n"));
      reached.orTimeout(20, TimeUnit.SECONDS).join();
    } finally {
      gone.complete(Optional.empty());
    }
  }

  @Test
  void aHeadRequestLeavesNoneOpen() throws IOException {
    fill(3);
    servers.client("HEAD /kv/default?snapshot=true");
  }
}
