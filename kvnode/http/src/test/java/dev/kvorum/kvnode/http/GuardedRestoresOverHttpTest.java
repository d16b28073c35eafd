package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.meta.shards.Placement;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The requests of restores with conditions and records. */
class GuardedRestoresOverHttpTest {

  private static final String CLUSTER = "00000000-0000-0001-0000-000000000002";
  private static final String RUN = "'run':{'name':'drill','backup':'b-1','id':'%s'}";

  @AutoClose private final TestServers servers = new TestServers(HttpOptions.onAnyPort());

  @Test
  void theCheckNamesEveryKeyspaceThatIsRefusedAndChangesNothing() throws IOException {
    observe(true);
    long before = servers.cluster.state().version();
    String replacing = "'cluster':'" + CLUSTER + "','replaces':'%d'";

    assertAnswer(
        412,
        "The keyspace default exists already with id 0, and was written; the restore is to replace"
            + " keyspace b with id 4, and there is no such keyspace.",
        "POST /admin/restores/check",
        all(plan("a", ""), plan("default", ""), plan("b", replacing.formatted(4))));
    assertAnswer(
        200, "", "POST /admin/restores/check", all(plan("default", replacing.formatted(0))));
    assertEquals(before, servers.cluster.state().version());
  }

  @Test
  void theCheckGivesThreeReasonsAndNamesTheOtherKeyspaces() throws IOException {
    observe(false);
    String[] absent =
        Stream.of("a", "b", "c", "d", "e")
            .map(name -> plan(name, "'cluster':'" + CLUSTER + "','replaces':'4'"))
            .toArray(String[]::new);

    assertAnswer(
        412,
        "keyspace c with id 4, and there is no such keyspace; 2 more",
        "POST /admin/restores/check",
        all(absent));
    assertAnswer(412, "restored either: d, e.", "POST /admin/restores/check", all(absent));
  }

  @Test
  void theCheckCountsTheRoomOfAllKeyspacesTogether() throws IOException {
    observe(false);
    String[] large =
        Stream.of("a", "b")
            .map(name -> plan(name, "").replace("'settings':{}", "'settings':{'shards':256}"))
            .toArray(String[]::new);

    assertAnswer(200, "", "POST /admin/restores/check", all(large[0], plan("default", "")));
    assertAnswer(409, "may have 512 shards", "POST /admin/restores/check", all(large));
  }

  @Test
  void aKeyspaceWhoseReplicasAreSilentIsNotTakenForUnwritten() throws IOException {

    assertAnswer(503, "is unknown whether", "POST /admin/restores/check", all(plan("default", "")));
  }

  @Test
  void aKeyspaceThatWasWrittenDuringTheLoadIsNotClosed() throws IOException {
    observe(false);
    assertAnswer(201, "default+1", "POST /admin/restores", plan("default", ""));
    observe(true);

    assertAnswer(412, "was written", "POST /admin/restores/1/finish", "");
    assertFalse(servers.cluster.state().isClosed("default"));
  }

  @Test
  void theRecordShowsProgressFailureAndResult() throws IOException {
    observe(false);
    assertAnswer(200, "'phase':'pending'", "POST /admin/restores/start", start("one"));
    assertAnswer(201, "", "POST /admin/restores", plan("orders", RUN.formatted("one")));
    assertAnswer(
        200, "", "POST /admin/restores/progress", run("one", "'keyspace':'1','rowsLoaded':4"));
    assertAnswer(200, "", "POST /admin/restores/failure", run("one", "'failure':'no part'"));
    assertAnswer(
        200,
        "{'restores':[{'name':'drill','backup':'b-1','phase':'failed','backupAtMillis':5,'startedAtMillis':1700000000000,"
            + "'updatedAtMillis':1700000000000,'failure':'no part','keyspaces':[{'name':'orders',"
            + "'phase':'loading','rows':9,'rowsLoaded':4,'id':'1'}]}]}",
        "GET /admin/restores",
        "");

    assertAnswer(200, "'phase':'running'", "POST /admin/restores/start", start("two"));
    assertAnswer(409, "taken over", "POST /admin/restores/failure", run("one", "'failure':'gone'"));
    assertAnswer(201, "", "POST /admin/restores", plan("orders", RUN.formatted("two")));
    assertAnswer(409, "Only the run", "POST /admin/restores/2/finish", "");
    assertAnswer(409, "Only the run", "POST /admin/restores/2/finish?run=one", "");
    assertAnswer(200, "'phase':'active'", "POST /admin/restores/2/finish?run=two", "");
    assertAnswer(200, "'phase':'completed'", "POST /admin/restores/start", start("three"));
  }

  @Test
  void badBodiesGetAReasonAndLeaveNoRecord() throws IOException {
    observe(false);
    String start = "POST /admin/restores/start";

    assertAnswer(400, "needs cluster", "POST /admin/restores", plan("default", "'replaces':'0'"));
    assertAnswer(400, "a UUID", "POST /admin/restores", plan("default", "'cluster':'demo'"));
    assertAnswer(400, "lists bodies", "POST /admin/restores/check", "{}");
    assertAnswer(400, "1 to 253", start, start("one").replace("drill", "Drill"));
    assertAnswer(409, "correct the clock", start, start("one").replace(":5,", ":1700000000001,"));
    assertAnswer(409, "1 to 64 keyspaces", start, run("one", "'atMillis':5,'keyspaces':[]"));
    assertAnswer(
        412,
        "this is cluster " + CLUSTER,
        start,
        start("one").replace("'atMillis'", "'cluster':'" + new UUID(3, 4) + "','atMillis'"));
    assertAnswer(200, "{'restores':[]}", "GET /admin/restores", "");
  }

  /** The replicas of {@code default} report whether they were written; shard 3 has a leader. */
  private void observe(boolean isWritten) {
    var replica = new ObservedCluster.ReplicaSummary(true, 0, false, 0, isWritten, !isWritten);
    var shard =
        new ObservedCluster.ShardSummary(
            FakeCluster.FIRST,
            servers.cluster.state().shards().stream()
                .flatMap(each -> each.replicas().stream())
                .collect(Collectors.toMap(Placement::replica, _ -> replica)));
    servers.cluster.observed =
        Optional.of(
            new ObservedCluster(
                List.of(),
                Map.of(),
                Map.of(1L, shard, 2L, shard, 3L, shard),
                Map.of(),
                List.of(),
                List.of(),
                List.of()));
  }

  private static String plan(String name, String conditions) {
    return "{'name':'%s','conditions':{%s},'atMillis':5,'highestVersion':17,'settings':{}}"
        .formatted(name, conditions);
  }

  private static String all(String... plans) {
    return "{'keyspaces':[" + String.join(",", plans) + "]}";
  }

  private static String start(String run) {
    return run(run, "'atMillis':5,'keyspaces':[{'name':'orders','rows':9}]");
  }

  private static String run(String id, String members) {
    return "{" + RUN.formatted(id) + "," + members + "}";
  }

  private void assertAnswer(int status, String words, String request, String body)
      throws IOException {
    var response = servers.admin(request, body.replace('\'', '"'));
    assertEquals(status, response.status(), response.text());
    assertTrue(response.text().contains(words.replace('\'', '"')), response.text());
  }
}
