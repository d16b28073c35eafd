package dev.kvorum.kvnode.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.kvnode.GoldenFiles;
import dev.kvorum.kvnode.access.AccessMode;
import dev.kvorum.kvnode.access.Grant;
import dev.kvorum.kvnode.access.Right;
import dev.kvorum.kvnode.access.Token;
import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.console.ConsoleFiles;
import dev.kvorum.kvnode.http.metrics.RequestKind;
import dev.kvorum.kvnode.http.metrics.SampleRing;
import dev.kvorum.kvnode.http.overview.FakeOverviewSource;
import dev.kvorum.kvnode.overview.OverviewRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node 7 answers. It leads shard 1; the second node leads meta and shard 2. */
class OverviewOverHttpTest {

  private static final long THIRD = 101;

  @AutoClose private final TestServers servers = new TestServers();
  private final FakeOverviewSource source = servers.cluster.overview;

  @Test
  void theOverviewHasTheGoldenForm() throws IOException {
    byte[] reply =
        Files.readAllBytes(
            Path.of("src/test/resources/http/node-overview-of-a-later-version.json"));
    source.nodes.put(FakeNode.BIG_ID, _ -> reply);

    assertEquals(
        202, servers.admin("POST /admin/shards/1/move", "{\"from\":\"2\",\"to\":\"3\"}").status());
    source.silentSinceNanos.put(FakeCluster.LAST, source.clock.nanos());
    source.events.add(source.clock.nanos(), "node-silent", "node=102");
    load();

    String json = servers.admin("GET /admin/overview").text();
    GoldenFiles.HTTP.check("overview.json", json.replace(ConsoleFiles.bundled().build(), "BUILD"));
  }

  @Test
  void theReplyToOtherNodesHasTheGoldenFormAndOnlyWhatTheyLack() throws IOException {
    source.events.add(source.clock.nanos(), "clock-jump", "millis=5000");
    load();
    ObjectNode all = (ObjectNode) Json.parse(source.own.apply(OverviewRequest.ALL));
    all.withObject("/status").remove("heapUsed");
    GoldenFiles.HTTP.check("node-overview.json", sorted(all) + "\n");

    long start = all.path("start").asLong();
    JsonNode rest = Json.parse(source.own.apply(new OverviewRequest(start, 1, 1)));
    assertEquals(List.of(1, 0), List.of(rest.path("samples").size(), rest.path("events").size()));
    JsonNode anew = Json.parse(source.own.apply(new OverviewRequest(start - 1, 1, 1)));
    assertEquals(List.of(2, 1), List.of(anew.path("samples").size(), anew.path("events").size()));
  }

  @Test
  void aCursorLeavesOutWhatTheViewerHas() throws IOException {
    source.events.add(source.clock.nanos(), "clock-jump", "millis=5000");
    load();
    JsonNode first = overview("");
    source.events.add(source.clock.nanos(), "clock-jump", "millis=-5000");
    step();

    JsonNode next = overview("?since=" + first.path("cursor").asText());
    assertFalse(next.path("complete").asBoolean());
    assertEquals(
        List.of("The clock of kv-0 was set back by 5 s."),
        next.path("events").findValuesAsText("text"));
    long slot = first.at("/samples/points/0/slot").asLong();
    assertEquals(List.of("" + (slot + 1)), next.at("/samples/points").findValuesAsText("slot"));

    JsonNode foreign = overview("?since=8-1-1");
    assertTrue(foreign.path("complete").asBoolean());
    assertEquals(2, foreign.path("events").size());
    JsonNode now = overview("?since=now");
    assertEquals(0, now.path("events").size() + now.at("/samples/points").size());
  }

  @Test
  void viewersShareOneRoundASecond() throws IOException {
    assertEquals(List.of(), source.asked, "no viewer, no question");
    overview("");
    overview("");
    assertEquals(3, source.asked.size());
    source.clock.passMillis(1000);
    overview("");
    assertEquals(6, source.asked.size());
  }

  @Test
  void silentNodesAndAMissingCoordinatorCostOneSecondTogether() throws Exception {
    var never = new CompletableFuture<Optional<ObservedCluster>>();
    servers.cluster.clusterView = never::join;
    source.silence = new CompletableFuture<>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<JsonNode> answer = threads.submit(() -> overview(""));
      while (source.asked.size() < 3 && !answer.isDone()) {
        Thread.yield();
      }
      source.silence.complete(Optional.empty());
      long deadline = source.clock.nanos() + 1_000_000_000;
      assertEquals(
          List.of(deadline, deadline, deadline),
          source.asked.stream().map(Map.Entry::getValue).toList());
      assertEquals("2 of 3 shards have no leader.", answer.get().at("/health/text").asText());
      assertFalse(answer.get().at("/cluster/coordinatorHeard").asBoolean());
    } finally {
      never.complete(Optional.empty());
    }
  }

  @Test
  void aNodeKeepsItsNameWhileItIsSilentOrItsReplyIsUnreadable() throws IOException {
    source.nodes.put(
        THIRD,
        request ->
            new String(source.own.apply(request), UTF_8).replace("kv-0", "ann").getBytes(UTF_8));
    assertEquals("ready", overview("").at("/nodes/2/state").asText());
    source.nodes.put(THIRD, _ -> "{}".getBytes(UTF_8));
    source.clock.passMillis(1000);
    JsonNode node = overview("").at("/nodes/2");
    assertEquals("ann silent", node.path("name").asText() + " " + node.path("state").asText());
  }

  @Test
  void aFinishedUpgradeIsNotShown() throws IOException {
    assertEquals(200, servers.admin("POST /admin/upgrade").status());
    assertFalse(overview("").has("upgrade"));
  }

  @Test
  void itIsCompressedOnRequestAndRefusesBadParameters() throws IOException {
    Response zipped = servers.admin("GET /admin/overview\r\nAccept-Encoding: gzip");
    assertEquals("gzip", zipped.header("content-encoding"));
    try (var in = new GZIPInputStream(new ByteArrayInputStream(zipped.body()))) {
      assertEquals(overview(""), Json.parse(in.readAllBytes()));
    }
    assertEquals(400, servers.admin("GET /admin/overview?since=yesterday").status());
    assertEquals(400, servers.admin("GET /admin/overview?sinse=now").status());
    assertEquals(400, servers.admin("GET /admin/me?since=now").status());
    assertEquals(405, servers.admin("POST /admin/overview").status());
  }

  @Test
  void meHasTheRightsThatRequestsHave(@TempDir Path folder) throws IOException {
    GoldenFiles.HTTP.check("me-anonymous.json", servers.admin("GET /admin/me").text());
    GoldenFiles.HTTP.check("me.json", me(folder.resolve("a"), AccessMode.ENFORCED));
    assertTrue(
        me(folder.resolve("b"), AccessMode.OBSERVE)
            .contains("\"ana\",\"access\":\"observe\",\"admin\":\"all\""));
  }

  @Test
  void aNodeWithTlsTellsOfItsCertificate(@TempDir Path folder) throws IOException {
    try (var closed = new ClosedServers(folder, AccessMode.ENFORCED)) {
      String json = closed.administer("GET /admin/overview", "").text();
      assertTrue(json.contains("caExpiresInMillis"), json);
    }
  }

  private static String me(Path folder, AccessMode mode) throws IOException {
    try (var closed = new ClosedServers(folder, mode);
        var connection = closed.connect(closed.adminTlsPort())) {
      Token token =
          closed.user("ana", AdminLevel.VIEW, new Grant("default", "orders/", List.of(Right.READ)));
      return connection
          .exchange(
              TestServers.versioned("GET /admin/me" + ClosedServers.bearer(token)), new byte[0])
          .text();
    }
  }

  /** A step with requests, and one without. */
  private void load() {
    servers.metrics.samples().take(source.clock.nanos());
    for (int i = 0; i < 100; i++) {
      servers.metrics.answered(RequestKind.PUT, i < 2 ? 503 : 200, 2_000_000);
      servers.metrics.answered(RequestKind.GET, 404, 200_000);
      servers.metrics.answered(RequestKind.OTHER, 503, 200_000);
    }
    servers.metrics.walSyncNanos().accept(3_000_000);
    step();
    step();
  }

  private void step() {
    source.clock.passMillis(SampleRing.STEP_MILLIS);
    servers.metrics.samples().take(source.clock.nanos());
  }

  private JsonNode overview(String query) throws IOException {
    Response response = servers.admin("GET /admin/overview" + query);
    assertEquals(200, response.status(), response::text);
    return Json.parse(response.body());
  }

  private static String sorted(JsonNode json) throws IOException {
    return new ObjectMapper()
        .configure(JsonNodeFeature.WRITE_PROPERTIES_SORTED, true)
        .writeValueAsString(json);
  }
}
