package dev.kvorum.kvnode.http;

import static dev.kvorum.kvnode.http.FakeCluster.NOW_MILLIS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.control.StandbyRequests;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.meta.CopierCommand;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.standby.Handover;
import dev.kvorum.kvnode.meta.standby.StandbyCut;
import dev.kvorum.kvnode.meta.standby.StandbySource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The requests of users, copiers, clients and load balancers to a cluster with the standby 1. */
class StandbysOverHttpTest {

  private static final long COPIER = 42;
  private static final String PLAN =
      json(
          new StandbyRequests.Plan(
              "orders",
              new StandbySource(new UUID(3, 4), 3, "orders"),
              EngineKind.ROCKSDB,
              3,
              1,
              5,
              COPIER));

  @AutoClose private final TestServers servers = new TestServers();

  @BeforeEach
  void beginStandby() throws IOException {
    servers.admin("POST /admin/copier/standbys", PLAN).assertSays(201, "\"1\"");
  }

  @Test
  void aFirstCopyIsListedAndCannotBePromotedOrBegunTwice() throws IOException {
    servers.admin("GET /admin/standbys").assertSays(200, "\"phase\":\"copying\"");
    servers.admin("POST /admin/standbys/1/promote?force=true").assertSays(409, "no complete copy");
    servers.admin("POST /admin/standbys/1/switch").assertSays(409, "is not following");
    servers.admin("POST /admin/copier/standbys", PLAN).assertSays(409, "has just begun standby 1");
  }

  @Test
  void theLagGrowsWithoutACopierInTheListTheOverviewAndTheMetrics() throws IOException {
    servers.cluster.date = () -> NOW_MILLIS + 2_000;
    assertMetrics("copying", "2.0");
    commitFirstCopy();
    assertMetrics("following", "2.0");

    servers.cluster.date = () -> NOW_MILLIS + 90_000;

    assertMetrics("stalled", "90.0");
    servers
        .admin("GET /admin/standbys")
        .assertSays(200, "\"lagMillis\":90000,\"problem\":\"its copier");
    Response overview = servers.admin("GET /admin/overview");
    overview.assertSays(
        200, "\"standbys\":[{\"id\":\"1\",\"name\":\"orders\",\"phase\":\"stalled\"");
    overview.assertSays(200, "KvorumStandbyStalled");
    servers.admin("POST /admin/standbys/1/switch").assertSays(409, "is not following");
  }

  @Test
  void aRepeatedRequestBeginsNoSecondSwitch() throws IOException {
    commitFirstCopy();
    servers.admin("POST /admin/standbys/1/switch?after=0").assertSays(200, "\"switching\"");
    send(new CopierCommand.FailSwitch(1, 1, "too slow"));

    servers
        .admin("POST /admin/standbys/1/switch?after=0")
        .assertSays(200, "\"switches\":1,\"switchFailure\":\"too slow\"");
  }

  @Test
  void aPromotionOpensTheNameAndMayBeRepeated() throws IOException {
    commitFirstCopy();
    assertServedElsewhere("orders");

    servers.admin("POST /admin/standbys/1/promote?force=true").assertSays(200, "\"forced\"");
    servers.admin("POST /admin/standbys/1/promote?force=true").assertSays(200, "\"forced\"");

    assertServedHere("orders");
    servers.admin("DELETE /admin/standbys/1").assertSays(409, "an ordinary keyspace now");
    assertFalse(servers.admin("GET /metrics").text().contains("kvorum_standby_lag_seconds{"));
  }

  @Test
  void onlyItsOwnRequestDeletesAStandbyAndFreesItsName() throws IOException {
    commitFirstCopy();
    servers.admin("DELETE /admin/keyspaces/1?confirm=1").assertSays(409, "It is a standby");
    servers.admin("PUT /admin/keyspaces/orders", "{}").assertSays(409, "is to get the name");

    servers.admin("DELETE /admin/standbys/1").assertSays(200, "\"1\"");

    servers.admin("GET /admin/standbys").assertSays(200, "{\"standbys\":[]}");
    servers.admin("PUT /admin/keyspaces/orders", "{}").assertSays(201, "orders");
  }

  @Test
  void aRetiredKeyspaceThatWasDroppedOpensOnlyByForce() throws IOException {
    servers.admin("PUT /admin/keyspaces/carts", "{}").assertSays(201, "\"id\":\"2\"");
    send(new CopierCommand.Pause(2, 0, new Handover.Heir(new UUID(3, 4), 7, 1), NOW_MILLIS));
    send(new CopierCommand.Retire(2, 1, NOW_MILLIS));
    servers.admin("DELETE /admin/keyspaces/carts?confirm=carts").assertSays(200, "carts");
    servers.admin("POST /admin/keyspaces/2/undrop").assertSays(409, "--force");
    servers.admin("POST /admin/keyspaces/2/undrop?force=true").assertSays(200, "carts");
  }

  @Test
  void aSourceServesDuringItsPauseAndNotAfterItIsRetired() throws IOException {
    var heir = new Handover.Heir(new UUID(3, 4), 7, 1);
    send(new CopierCommand.Pause(Keyspace.FIRST, 0, heir, NOW_MILLIS));
    assertServedHere("default");

    send(new CopierCommand.Retire(Keyspace.FIRST, 1, NOW_MILLIS));
    assertServedElsewhere("default");
    servers.client("GET /health/ready").assertSays(200, "ready");

    servers.admin("POST /admin/keyspaces/default/undrop").assertSays(409, "--force");
    servers.admin("POST /admin/keyspaces/default/undrop?force=true").assertSays(200, "default");
    assertServedHere("default");
  }

  @ParameterizedTest
  @ValueSource(strings = {"unknown", "orders+1", "1", "0", "", "default/more"})
  void onlyTheNameOfAServingKeyspaceIsHealthy(String name) throws IOException {
    servers.admin("GET /health/keyspaces/" + name).assertSays(503, "doesn't serve that keyspace");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          POST /admin/standbys/1/promote | | 400 | has to be true
          POST /admin/standbys/1/promote?force=yes | | 400 | force
          POST /admin/standbys/1/switch?after=x | | 400 | after
          POST /admin/standbys/0/switch | | 404 | There is no standby 0
          DELETE /admin/standbys/999 | | 404 | There is no standby 999
          DELETE /admin/standbys/orders | | 404 | path-not-found
          DELETE /admin/standbys/99999999999999999999 | | 404 | path-not-found
          POST /admin/copier/standbys | | 400 | kv standby follow
          POST /admin/copier/standbys | null | 400 | kv standby follow
          POST /admin/copier/standbys | {} | 400 | kv standby follow
          POST /admin/copier/names/orders | null | 400 | kv standby follow
          POST /admin/copier/names/orders | [ | 400 | kv standby follow
          POST /admin/copier/names/orders | {} | 400 | kv standby follow
          POST /admin/copier/standbys/1/settle | | 400 | round
          POST /admin/copier/standbys/1/settle?round=0 | | 409 | is not open
          POST /admin/copier/standbys/0/settle?round=1 | | 404 | There is no standby 0
          POST /admin/copier/standbys/1/rows?round=1 | text | 400 | has no rows
          POST /admin/copier/standbys/1/rows?round=1&from=5&to=5 | | 400 | above that in from
          """)
  void badInputGetsAClearError(String request, String body, int status, String words)
      throws IOException {
    servers.admin(request, body == null ? "" : body).assertSays(status, words);
  }

  @ParameterizedTest
  @CsvSource({
    "'\"name\":\"orders\"', '\"name\":\"Orders+1\"', name has up to 63",
    "'\"shards\":1', '\"shards\":0', Shards must be",
    "'\"replicationFactor\":3', '\"replicationFactor\":2', must be odd"
  })
  void aBadPlanGetsAClearError(String good, String bad, String words) throws IOException {
    servers.admin("DELETE /admin/standbys/1");

    servers.admin("POST /admin/copier/standbys", PLAN.replace(good, bad)).assertSays(400, words);
  }

  private void commitFirstCopy() throws IOException {
    var positions = List.of(new StandbyCut.Position(HashRange.ALL, 5, 0, 0));
    var cut =
        new StandbyCut(
            1, NOW_MILLIS, NOW_MILLIS, NOW_MILLIS, positions, StandbyCut.NONE.settings());
    send(new CopierCommand.CommitRound(1, cut, COPIER, 0));
  }

  private void send(CopierCommand command) throws IOException {
    servers.admin("POST /admin/copier/names/orders", json(command)).assertSays(200, "orders+1");
  }

  private static String json(Object body) {
    return new String(MetaJson.encode(body), StandardCharsets.UTF_8);
  }

  private void assertMetrics(String phase, String lag) throws IOException {
    String labels = "{keyspace=\"orders\",standby=\"1\",";
    assertEquals(
        List.of(
            "kvorum_standby_lag_seconds" + labels + "} " + lag,
            "kvorum_standby_phase" + labels + "phase=\"" + phase + "\",} 1.0"),
        servers
            .admin("GET /metrics")
            .text()
            .lines()
            .filter(line -> line.startsWith("kvorum_standby_") && !line.endsWith(" 0.0"))
            .toList());
  }

  private void assertServedElsewhere(String keyspace) throws IOException {
    servers.client("GET /health/keyspaces/" + keyspace).assertSays(503, "not-ready");
    for (String request : List.of("GET /kv/%s/a", "DELETE /kv/%s/a", "GET /kv/%s", "POST /kv/%s")) {
      Response refusal = servers.client(request.formatted(keyspace));
      refusal.assertSays(503, "keyspace-elsewhere");
      assertTrue(refusal.closes(), request);
    }
  }

  private void assertServedHere(String keyspace) throws IOException {
    servers.client("GET /health/keyspaces/" + keyspace).assertSays(200, "ready");
    assertFalse(servers.client("GET /kv/%s/a".formatted(keyspace)).text().contains("elsewhere"));
  }
}
