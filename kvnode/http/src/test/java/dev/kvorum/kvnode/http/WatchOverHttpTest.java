package dev.kvorum.kvnode.http;

import static dev.kvorum.kvnode.Utf8.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.GoldenFiles;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.watch.WatchCursor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WatchOverHttpTest {
  private static final long NOW = 100;
  private static final String RESUMABLE = "\r\nPrefer: resumable-list";

  @AutoClose private final TestServers servers = new TestServers();
  private final Queue<ChangesRequest> requests = new ConcurrentLinkedQueue<>();
  private final Queue<ChangesResult> results = new ConcurrentLinkedQueue<>();

  /** The shard is at version 100; waiting requests get the results in order, then nothing new. */
  private void serve(ChangesResult... inOrder) {
    results.addAll(List.of(inOrder));
    servers.store.changes =
        request -> {
          if (!request.waits()) {
            return page(NOW);
          }
          requests.add(request);
          ChangesResult next = results.poll();
          return next == null ? page(NOW) : next;
        };
  }

  private static ChangesResult.Page page(long version, KeyChange... changes) {
    return new ChangesResult.Page(HashRange.ALL, version, List.of(changes), ShardScan.Rest.NOTHING);
  }

  private static KeyChange change(KeyChange.Type type, String key, String value, long version) {
    return new KeyChange(type, bytes(key), bytes(value), version);
  }

  private Response get(String target) throws IOException {
    return servers.client("GET " + target);
  }

  @ParameterizedTest
  @CsvSource({
    "/watch/default, 409, history-off",
    "/watch/orders, 404, keyspace-not-found",
    "/watch, 404, path-not-found",
    "/watch/default/key, 404, path-not-found",
    "/watch/default?from=yesterday, 400, bad-cursor",
    "/watch/default?from=, 400, bad-cursor",
    "/watch/default?form=start, 400, bad-parameter",
    "/watch/default?changes=all, 409, history-off",
    "/watch/default?changes=every, 400, bad-parameter",
    "/watch/default?prefix=a&prefix64=YQ, 400, bad-parameter"
  })
  void invalidWatchRequestsAreRejected(String target, int status, String type) throws IOException {
    Response response = get(target);
    response.assertSays(status, "urn:kvorum:problem:" + type + "\"");
  }

  @Test
  void withAllChangesARemovalHasAnEtag() throws IOException {
    serve(page(102, change(KeyChange.Type.DELETE, "a", "", 102)), new ChangesResult.Gone());

    String text = get("/watch/default?changes=all").text();

    assertTrue(text.contains("{\"type\":\"delete\",\"key\":\"a\",\"etag\":\"\\\"102\\\"\"}"), text);
    assertEquals(WatchedChanges.ALL, requests.remove().changes());
  }

  @Test
  void onlyGetWatches() throws IOException {
    Response response = servers.client("POST /watch/default", "x");
    assertEquals(405, response.status());
    assertEquals("GET, OPTIONS", response.header("allow"));
  }

  @Test
  void eventsHaveTheGoldenForm() throws IOException {
    servers.store.rows.put(bytes("a"), new FakeStore.Row(bytes("there"), 7));
    serve(
        page(
            103,
            change(KeyChange.Type.PUT, "b", "1\n2", 101),
            change(KeyChange.Type.DELETE, "a", "", 102),
            change(KeyChange.Type.EXPIRE, "c", "", 103)),
        page(104, new KeyChange(KeyChange.Type.PUT, new byte[] {-1}, new byte[] {-2}, 104)),
        new ChangesResult.Gone());
    Response response = get("/watch/default?from=start");
    assertEquals(200, response.status());
    assertEquals("text/event-stream; charset=utf-8", response.header("content-type"));
    assertEquals("no-cache", response.header("cache-control"));
    GoldenFiles.HTTP.check("watch.sse", response.text());
  }

  @ParameterizedTest
  @CsvSource({
    "text/event-stream, true",
    "'application/json, Text/Event-Stream;q=0.9', true",
    "*/*, false"
  })
  void anIdleCursorHasANameAndDataOnlyForClientsThatAskForEvents(String accept, boolean isNamed)
      throws IOException {
    serve(new ChangesResult.Gone());
    String text = get("/watch/default\r\nAccept: " + accept).text();
    assertEquals(
        isNamed ? "event: idle\nid: C\ndata: {}" : "id: C",
        text.substring(0, text.indexOf("\n\n")).replaceFirst("id: .+", "id: C"));
  }

  @Test
  void aWatchGoesOnAfterTheLastEventThatTheClientHas() throws IOException {
    serve(
        page(
            102,
            change(KeyChange.Type.PUT, "a", "", 101),
            change(KeyChange.Type.PUT, "b", "", 102)),
        new ChangesResult.Gone());
    List<String> ids = cursorsIn(get("/watch/default").text());
    assertEquals(3, ids.size(), "one at once, and one with each change");
    servers.store.changes =
        request -> {
          requests.add(request);
          return request.waits() ? new ChangesResult.Gone() : page(NOW);
        };
    List<ChangesRequest> asked = new ArrayList<>();
    for (String id : ids) {
      requests.clear();
      assertEquals(
          200, servers.client("GET /watch/default?from=start\r\nLast-Event-ID: " + id).status());
      // The shared reader asks for what follows the watch's own read.
      asked.add(
          requests.stream()
              .filter(ChangesRequest::waits)
              .min(Comparator.comparingLong(request -> request.positions().getFirst().version()))
              .orElseThrow());
    }
    assertEquals(
        List.of("100 100", "100 102", "102 102"),
        asked.stream()
            .map(request -> request.positions().getFirst())
            .map(position -> position.version() + " " + position.seen())
            .toList(),
        "a client that has half of a group has seen more than its cursor's version");
  }

  @Test
  void aListGoesOnAfterEachOfItsCursorsAndThenHasTheChangesSinceItsStart() throws IOException {
    storeKeysForSeveralPages();
    serve(new ChangesResult.Gone());
    String whole = get("/watch/default?prefix=k&from=start" + RESUMABLE).text();
    String list = whole.substring(0, whole.indexOf("event: listed"));
    assertEquals(3, cursorsIn(list).size());

    for (String cursor : cursorsIn(list)) {
      requests.clear();
      servers.store.changes =
          request -> {
            requests.add(request);
            return request.waits() ? new ChangesResult.Gone() : page(NOW + 5);
          };
      String rest = get("/watch/default?prefix=k&from=" + cursor).text();

      String missing = list.substring(list.indexOf("\n\n", list.indexOf(cursor)) + 2);
      assertEquals(
          missing.replaceAll("id: .*", "id"),
          rest.substring(rest.indexOf("data: "), rest.indexOf("event: listed"))
              .replaceAll("id: .*", "id"));
      assertEquals(
          NOW,
          requests.stream()
              .filter(ChangesRequest::waits)
              .mapToLong(request -> request.positions().getFirst().version())
              .min()
              .orElseThrow());
    }
  }

  @Test
  void aListHasCursorsOnlyForAClientThatAsksForThem() throws IOException {
    storeKeysForSeveralPages();
    for (String preference : List.of("", "\r\nPrefer: wait=5", "\r\nPrefer: a, Resumable-List")) {
      serve(new ChangesResult.Gone());
      String text = get("/watch/default?from=start" + preference).text();
      assertEquals(
          preference.endsWith("List"),
          !cursorsIn(text.substring(0, text.indexOf("event: listed"))).isEmpty(),
          preference);
    }
  }

  @Test
  void aListOfAWatchOfAllChangesGoesOnAfterAnyKeyWithoutRepeatingIt() throws IOException {
    storeKeysForSeveralPages();
    serve(new ChangesResult.Gone());
    String watch = "/watch/default?changes=all&prefix=k&from=";
    String list = get(watch + "start" + RESUMABLE).text();
    List<String> cursors = cursorsIn(list.substring(0, list.indexOf("event: listed")));
    assertEquals(4000, cursors.size());

    for (int told : List.of(1, 2, 2000, 3999, 4000)) {
      serve(new ChangesResult.Gone());
      String rest = get(watch + cursors.get(told - 1)).text();
      assertEquals(
          cursors.subList(told, 4000), cursorsIn(rest.substring(0, rest.indexOf("event: listed"))));
    }
  }

  @Test
  void aListThatHasOutlastedTheHistoryDoesNotGoOn() throws IOException {
    storeKeysForSeveralPages();
    serve(new ChangesResult.Gone());
    String cursor = cursorsIn(get("/watch/default?from=start" + RESUMABLE).text()).getFirst();
    servers.store.changes =
        request ->
            request.positions().getFirst().version() == NOW
                ? new ChangesResult.Gone()
                : page(NOW + 5);
    assertEquals(410, get("/watch/default?from=" + cursor).status());
  }

  /** Otherwise the client gets {@code listed} too soon, and deletes the keys that it lacks. */
  @ParameterizedTest
  @CsvSource({"k, ''", "k, a", "'', k"})
  void aListDoesNotGoOnWithAnotherPrefix(String first, String second) throws IOException {
    storeKeysForSeveralPages();
    servers.store.rows.put(bytes("a"), new FakeStore.Row(bytes("v"), 7));
    serve(new ChangesResult.Gone(), new ChangesResult.Gone());
    String list = get("/watch/default?from=start&prefix=" + first + RESUMABLE).text();

    Response rest = get("/watch/default?prefix=" + second + "&from=" + cursorsIn(list).getFirst());

    rest.assertSays(400, "urn:kvorum:problem:bad-cursor");
  }

  private void storeKeysForSeveralPages() {
    for (int i = 0; i < 4000; i++) {
      servers.store.rows.put(bytes("k" + i), new FakeStore.Row(bytes("v"), 7));
    }
    servers.store.rows.put(bytes("other"), new FakeStore.Row(bytes("v"), 7));
  }

  private static List<String> cursorsIn(String events) {
    return events
        .lines()
        .filter(line -> line.startsWith("id: "))
        .map(line -> line.substring("id: ".length()))
        .toList();
  }

  @Test
  void aLostHistoryIsGoneBeforeTheStreamAndWithinIt() throws IOException {
    serve(new ChangesResult.Gone());
    String text = get("/watch/default").text();
    assertTrue(text.endsWith("event: gone\nid\ndata: {\"reason\":\"history-gone\"}\n\n"), text);
    String id = text.lines().findFirst().orElseThrow().substring("id: ".length());
    servers.store.changes = _ -> new ChangesResult.Gone();
    assertEquals(410, get("/watch/default?from=" + id).status());
    assertTrue(
        servers.admin("GET /metrics").text().contains("kvorum_watch_history_gone_total 2.0"));
  }

  @Test
  void aCursorThatWasCutOrIsOfAnotherKeyspaceIsRefused() throws IOException {
    serve(new ChangesResult.Gone());
    String id =
        get("/watch/default").text().lines().findFirst().orElseThrow().substring("id: ".length());
    for (int length = 1; length < id.length(); length++) {
      assertEquals(400, get("/watch/default?from=" + id.substring(0, length)).status());
    }
    WatchCursor own = WatchCursor.parse(id).orElseThrow();
    String foreign = new WatchCursor(own.keyspace() + 1, own.positions()).text();
    assertEquals(410, get("/watch/default?from=" + foreign).status());
  }

  @Test
  void aDrainEndsWatchesSoon() throws Exception {
    serve();
    try (var connection = servers.connect()) {
      connection.send(bytes("GET /watch/default HTTP/1.1\r\nHost: localhost\r\n\r\n"));
      while (!connection.line().isEmpty()) {
        // the response's head
      }
      assertTrue(new String(connection.chunk(), StandardCharsets.UTF_8).startsWith("id: "));
      assertTrue(servers.admin("GET /metrics").text().contains("kvorum_watches 1.0"));
      assertEquals(0, servers.servers.drain(Duration.ofSeconds(30)).cutOff());
      assertEquals(0, connection.chunk().length, "the body ends as it should");
    }
  }

  @Test
  void aFeedOfAllChangesDoesNotGoOnAfterTheEventGone() throws IOException {
    String feed = "/watch/default?changes=all\r\nAccept: text/event-stream\r\nLast-Event-ID: ";
    String gone = "event: gone\nid: gone\ndata: {\"reason\":\"history-gone\"}\n\n";
    serve(new ChangesResult.Gone());
    String running = get(feed).text();
    assertTrue(running.endsWith(gone), running);
    assertEquals(410, get(feed + "gone").status());

    servers.store.changes = _ -> new ChangesResult.Gone();
    String cursor = running.lines().toList().get(1).substring("id: ".length());
    assertEquals(gone, get(feed + cursor).text());
  }
}
