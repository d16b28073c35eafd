package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The parameters {@code r} and {@code w}, and the answers of leaderless keyspaces. */
class LeaderlessOverHttpTest {

  @AutoClose private final TestServers servers = new TestServers();

  @Test
  void aWriteWaitsForAMajorityUnlessOneReplicaIsAskedFor() throws IOException {
    servers.store.isLeaderless = true;
    for (String plain : new String[] {"", "?w=quorum"}) {
      assertEquals(2, servers.client("PUT /kv/default/a" + plain, "v").status() / 100);
      assertFalse(servers.store.writtenToOne);
    }
    assertEquals(200, servers.client("PUT /kv/default/a?w=one", "v").status());
    assertTrue(servers.store.writtenToOne);
    assertEquals(204, servers.client("DELETE /kv/default/a?w=one").status());
    assertTrue(servers.store.writtenToOne);
  }

  @Test
  void aReadAsksAMajorityUnlessOneReplicaIsAskedFor() throws IOException {
    servers.store.isLeaderless = true;
    servers.client("PUT /kv/default/a", "v");
    servers.client("GET /kv/default/a?r=quorum");
    assertEquals(Consistency.LINEARIZABLE, servers.store.lastConsistency);
    servers.client("GET /kv/default/a?r=one");
    assertEquals(new Consistency.Stale(Optional.empty()), servers.store.lastConsistency);
    servers.client("GET /kv/default?r=one");
    assertEquals(new Consistency.Stale(Optional.empty()), servers.store.lastScan.consistency());
  }

  @Test
  void whereAShardHasALeaderOneReplicaDoesNotDo() throws IOException {
    assertRefused("PUT /kv/default/a?w=one", "w takes one in leaderless keyspaces only");
    assertRefused("GET /kv/default/a?r=one", "r takes one in leaderless keyspaces only");
    assertEquals(201, servers.client("PUT /kv/default/a?w=quorum", "v").status());
    assertEquals(200, servers.client("GET /kv/default/a?r=quorum").status());
  }

  @Test
  void otherNumbersOfReplicasAreRefused() throws IOException {
    servers.store.isLeaderless = true;
    assertRefused("PUT /kv/default/a?w=all", "w is one or quorum, not 'all'");
    assertRefused("PUT /kv/default/a?w=", "w is one or quorum, not ''");
    assertRefused("GET /kv/default/a?r=2", "r is one or quorum, not '2'");
    assertRefused("GET /kv/default/a?r=one&consistency=stale", "r says the same as consistency");
    assertEquals(0, servers.store.version, "nothing was written");
  }

  private void assertRefused(String request, String why) throws IOException {
    Response response =
        request.startsWith("PUT") ? servers.client(request, "v") : servers.client(request);
    response.assertSays(400, why);
  }

  @Test
  void aWriteThatNeedsRaftIsRejectedWithAHint() throws IOException {
    servers.store.isLeaderless = true;
    servers.store.writes = Optional.of(() -> new Outcome.NeedsRaft("carts"));
    Response refused = servers.client("PUT /kv/default/a", "v");
    refused.assertSays(400, "needs-raft");
    assertTrue(refused.text().contains("use a keyspace with mode raft"), refused::text);
  }

  @Test
  void operationsAreCountedByNeedAndOutcome() throws Exception {
    servers.client("PUT /kv/default/plain", "v");
    servers.store.isLeaderless = true;
    servers.client("PUT /kv/default/a", "v");
    servers.client("PUT /kv/default/a?w=one", "v");
    servers.client("GET /kv/default/a?r=one");
    servers.client("GET /kv/default/missing");
    servers.client("GET /kv/default");
    servers.store.writes = Optional.of(() -> new Outcome.NoQuorum(1, 3));
    assertEquals(503, servers.client("DELETE /kv/default/a").status());
    servers.store.writes = Optional.of(Outcome.Unknown::new);
    assertEquals(504, servers.client("DELETE /kv/default/a").status());
    String metrics = servers.admin("GET /metrics").text();
    assertCounted(metrics, "put", "quorum", "ok");
    assertCounted(metrics, "put", "one", "ok");
    assertCounted(metrics, "get", "one", "ok");
    assertCounted(metrics, "get", "quorum", "not_found");
    assertCounted(metrics, "scan", "quorum", "ok");
    assertCounted(metrics, "delete", "quorum", "refused");
    assertCounted(metrics, "delete", "quorum", "unknown");
  }

  @Test
  void eachLineOfABatchIsCounted() throws Exception {
    servers.store.isLeaderless = true;

    servers.client(
        "POST /kv/default", "{'key':'a','value':'v'}\n{'op':'get','key':'b'}".replace('\'', '"'));

    String metrics = servers.admin("GET /metrics").text();
    assertCounted(metrics, "put", "quorum", "ok");
    assertCounted(metrics, "get", "quorum", "not_found");
  }

  private static void assertCounted(String metrics, String operation, String need, String end) {
    String sample =
        "kvorum_leaderless_operations_total{operation=\"%s\",need=\"%s\",outcome=\"%s\",} 1.0"
            .formatted(operation, need, end);
    assertTrue(metrics.lines().anyMatch(sample::equals), () -> sample + " in\n" + metrics);
  }
}
