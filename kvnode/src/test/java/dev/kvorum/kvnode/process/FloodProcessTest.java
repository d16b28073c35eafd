package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.client.admin.AdminRoute;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.kvnode.flood.Flood;
import dev.kvorum.kvnode.flood.FloodKind;
import dev.kvorum.kvnode.flood.FloodUser;
import dev.kvorum.kvnode.flood.QuietLoad;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * One user floods a node, and a quiet one is still served. {@code -Dflood.cases='54 SCAN'} runs the
 * cases whose heap and name match.
 */
@Tag("process")
@Tag("slow")
@Timeout(3600)
class FloodProcessTest {

  private static final int SMALLEST_HEAP = 54;
  private static final int DEFAULT_HEAP = 467;

  /** More than the smallest pod has connections. */
  private static final int CROWD = 1_000;

  private static final Pattern CHOSEN = Pattern.compile(System.getProperty("flood.cases", ""));

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @ParameterizedTest
  @ValueSource(ints = {SMALLEST_HEAP, DEFAULT_HEAP})
  void aQuietUserIsServedBesideEachFlood(int heap) throws Exception {

    List<Trial> cases = cases(heap);
    Assumptions.assumeFalse(cases.isEmpty());
    try (var cluster = cluster(3, heap)) {
      start(cluster);
      var noisy = new FloodUser("noisy", token(cluster, "noisy"), "default", cluster.clientPort(0));
      String token = token(cluster, "quiet");
      List<FloodUser> quiet =
          List.of(
              new FloodUser("quiet", token, "default", cluster.clientPort(0)),
              new FloodUser("quiet", token, "other", cluster.clientPort(0)));
      Flood.storeKeys(noisy, quiet);
      assertEquals(
          List.of(),
          QuietLoad.run(quiet, QuietLoad.ROUND).stream()
              .flatMap(result -> result.failure().stream())
              .toList(),
          "without a flood");
      List<Failure> failures = new ArrayList<>();
      for (Trial each : cases) {
        try {
          failures.addAll(failuresBeside(each, each.start().flood(noisy, cluster), quiet));
        } finally {
          assertRunning(cluster, each);
        }
        ProcessCluster.await(
            "the replicas have applied the flood", () -> hasApplied(cluster, each));
      }
      if (!failures.isEmpty() && failures.stream().allMatch(Failure::isTimeout)) {
        throw new OutOfTime(failures.toString());
      }
      assertEquals(List.of(), failures);
    }
  }

  private interface Start {
    Flood flood(FloodUser noisy, ProcessCluster cluster) throws Exception;
  }

  /** A flood of the admin port has no kind. */
  private record Trial(String name, Optional<Flood.Case> ofKeys, Start start) {

    static Trial of(String name, Flood.Case flood, int clients) {
      return new Trial(name, Optional.of(flood), (noisy, _) -> Flood.of(noisy, flood, clients));
    }

    boolean is(FloodKind... kinds) {
      return ofKeys.filter(flood -> List.of(kinds).contains(flood.kind())).isPresent();
    }

    boolean mayEndWith(String end) {
      return end.matches("2..|404|50[34]|unread|broken") || (ofKeys.isEmpty() && end.equals("409"));
    }

    @Override
    public String toString() {
      return name;
    }
  }

  private static List<Trial> cases(int heap) {
    return allCases().stream().filter(each -> CHOSEN.matcher(heap + " " + each).find()).toList();
  }

  private static List<Trial> allCases() {
    List<Trial> all = new ArrayList<>();
    for (Flood.Reading reading : Flood.Reading.values()) {
      all.add(
          new Trial(
              "ADMIN " + reading,
              Optional.empty(),
              (noisy, cluster) ->
                  Flood.ofPaths(
                      new FloodUser(noisy.name(), noisy.token(), "", cluster.adminPort(0)),
                      viewPaths(),
                      reading)));
      for (FloodKind kind : List.of(FloodKind.GET, FloodKind.PUT, FloodKind.WATCH)) {
        var flood = new Flood.Case(kind, Flood.Size.SMALL, reading);
        all.add(Trial.of(flood + " CROWD", flood, CROWD));
      }
    }
    for (Flood.Case flood : Flood.Case.all()) {
      all.add(Trial.of(flood.toString(), flood, Flood.CLIENTS));
    }
    return all;
  }

  /** All that the admin level view allows. The higher levels may stop nodes anyway. */
  private static List<String> viewPaths() throws IllegalAccessException {
    List<String> paths = new ArrayList<>(List.of("/metrics", "/console/"));
    for (var field : AdminRoutes.class.getFields()) {
      if (field.get(null) instanceof AdminRoute<?, ?> route && route.level() == AdminLevel.VIEW) {
        paths.add(route.path().replace("{name}", "default"));
      }
    }
    return paths;
  }

  private boolean hasApplied(ProcessCluster cluster, Trial flood) {
    assertRunning(cluster, flood);
    return IntStream.range(0, cluster.size())
        .mapToObj(cluster::status)
        .allMatch(
            status ->
                !status.isMissingNode()
                    && status.findValues("local").stream()
                        .allMatch(replica -> replica.path("applied").equals(replica.path("last"))));
  }

  private void assertRunning(ProcessCluster cluster, Trial after) {
    for (int node = 0; node < cluster.size(); node++) {
      assertTrue(cluster.isRunning(node), after + " has ended a node; see " + folder);
    }
  }

  private static List<Failure> failuresBeside(Trial each, Flood flood, List<FloodUser> quiet)
      throws Exception {
    try (flood) {
      List<QuietLoad.Result> results = QuietLoad.run(quiet, QuietLoad.ROUND);
      // An earlier case may have used up the records.
      if (!each.is(FloodKind.PUT_WITH_WRITER, FloodKind.BATCH_WITH_WRITER)) {
        ProcessCluster.await(
            each + " is served, too",
            () -> flood.ends().keySet().stream().anyMatch(end -> end.matches("2..|404|unread")));
      }
      Map<String, Long> ends = flood.ends();
      var slowest = Collections.max(results, Comparator.comparingLong(QuietLoad.Result::nanos));
      List<Failure> failures =
          results.stream()
              .flatMap(
                  result ->
                      result
                          .failure()
                          .map(text -> new Failure(each, result.keyspace(), result.kind(), text))
                          .stream())
              .toList();
      System.out.printf(
          "%s: %s; the slowest quiet request was %s with %d ms %s%n",
          each, ends, slowest.kind(), slowest.nanos() / 1_000_000, failures);
      assertTrue(
          ends.keySet().stream().allMatch(each::mayEndWith),
          each + " is no valid request: " + ends);
      return failures;
    }
  }

  private record Failure(Trial flood, String keyspace, FloodKind kind, String text) {

    /** Whether a slow machine explains it. Not where the flood wants the same turns. */
    boolean isTimeout() {
      if (kind == FloodKind.SNAPSHOT && text.contains("problem:busy")) {
        return !flood.is(FloodKind.SNAPSHOT);
      }
      if (text.contains("has not listed")) {
        return !flood.is(FloodKind.WATCH, FloodKind.FEED);
      }
      return !text.contains("problem:busy")
          && Stream.of("unknown", "no-leader", "in-transaction", "timed out")
              .anyMatch(text::contains);
    }
  }

  @Test
  void aUserWithManyRecordsLeavesRoomForAnotherAndGetsItsRetriesAnswered() throws Exception {
    try (var cluster = cluster(1, SMALLEST_HEAP)) {
      start(cluster);
      String noisy = token(cluster, "noisy");
      String quiet = token(cluster, "quiet");
      int writer = 0;
      for (int lines : List.of(512, 1)) {
        while (write(cluster, noisy, writer, 1, lines).status() == 200) {
          assertTrue(++writer < 5_000, "the records have no limit");
        }
      }
      assertTrue(writer > 100, writer + " writers");
      assertTrue(write(cluster, noisy, writer, 1, 1).body().contains("idempotency-table-full"));
      assertEquals(200, write(cluster, noisy, 0, 1, 512).status(), "a retry");
      assertEquals(200, write(cluster, noisy, 0, 2, 512).status(), "a known writer");
      assertEquals(200, write(cluster, noisy, writer - 1, 1, 1).status(), "a small retry");
      assertEquals(
          503, write(cluster, noisy, writer - 1, 1, 8).status(), "another write with its number");
      for (int i = 0; i < 100; i++) {
        assertEquals(200, write(cluster, quiet, ++writer, 1, 8).status());
      }
    }
  }

  private static RawHttp.Answer write(
      ProcessCluster cluster, String token, int writer, int sequence, int lines)
      throws IOException {
    try (var http = new RawHttp(cluster.clientPort(0), 90_000)) {
      return http.send(
          "POST",
          "/kv/default?atomic=true&timeout=60s&writer=%021dA.%d".formatted(writer, sequence),
          Map.of("Authorization", "Bearer " + token),
          IntStream.range(0, lines)
              .mapToObj("{\"key\":\"{a}%d\",\"value\":\"\"}\n"::formatted)
              .collect(Collectors.joining()));
    }
  }

  private ProcessCluster cluster(int nodes, int heap) throws IOException {
    return ProcessCluster.of(
        arguments ->
            PackagedNode.command(
                heap, Stream.concat(arguments.stream(), Stream.of("--access=observe")).toList()),
        folder,
        nodes);
  }

  private static void start(ProcessCluster cluster) throws IOException {
    cluster.startAll();
    cluster.awaitReady();
    cluster.awaitNewestLevel();
    for (String keyspace : List.of("default", "other")) {
      String path = "/admin/keyspaces/" + keyspace;
      cluster.admin(0, "PUT", path, "{\"history\":\"1h\",\"historyKeeps\":\"values\"}");
      ProcessCluster.await(
          keyspace + " has a history",
          () -> cluster.admin(0, "GET", path).path("phase").asText().equals("active"));
    }
  }

  private static String token(ProcessCluster cluster, String user) {
    String grant = "{\"keyspace\":\"%s\",\"may\":[\"read\",\"write\"]}";
    cluster.admin(
        0,
        "PUT",
        "/admin/users/" + user,
        "{\"admin\":\"view\",\"grants\":[%s,%s]}"
            .formatted(grant.formatted("default"), grant.formatted("other")));
    return cluster.admin(0, "POST", "/admin/users/" + user + "/tokens").path("token").asText();
  }
}
