package dev.kvorum.kvnode.http.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.control.ControlTestAccess;
import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.control.ObservedCluster.ReplicaSummary;
import dev.kvorum.kvnode.control.ObservedCluster.ShardSummary;
import dev.kvorum.kvnode.http.FakeCluster;
import dev.kvorum.kvnode.http.RawConnection;
import dev.kvorum.kvnode.http.TestServers;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.shard.route.TransactionStats;
import dev.kvorum.kvnode.shard.route.TransactionStats.OldestLock;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MetricsOverHttpTest {

  @AutoClose private TestServers servers;

  @BeforeEach
  void start() {
    servers = new TestServers();
  }

  @Test
  void requestsAreCountedByOperationAndEnd() throws IOException {
    servers.client("PUT /kv/default/a", "v");
    servers.client("GET /kv/default/a");
    servers.client("HEAD /kv/default/a");
    servers.client("GET /kv/default/b");
    servers.client("GET /kv/default?key64=YQ");
    servers.client("GET /kv/default");
    servers.client("GET /kv/default?limit=0");
    servers.client("PATCH /kv/default/a?ttl=1m");
    servers.client("DELETE /kv/default/a\r\nIf-Match: \"9\"");
    assertSample(
        "kvorum_http_request_duration_seconds_count{operation=\"put\",outcome=\"ok\",} 1.0");
    assertSample(
        "kvorum_http_request_duration_seconds_count{operation=\"get\",outcome=\"ok\",} 3.0");
    assertSample(
        "kvorum_http_request_duration_seconds_count{operation=\"get\",outcome=\"not_found\",} 1.0");
    assertSample(
        "kvorum_http_request_duration_seconds_count{operation=\"scan\",outcome=\"ok\",} 1.0");
    assertSample(
        "kvorum_http_request_duration_seconds_count{operation=\"scan\",outcome=\"client_error\",}"
            + " 1.0");
    assertSample(
        "kvorum_http_request_duration_seconds_count{operation=\"delete\",outcome=\"precondition_failed\",}"
            + " 1.0");
    assertSample(
        "kvorum_http_request_duration_seconds_count{operation=\"touch\",outcome=\"ok\",} 1.0");
    assertSample("kvorum_http_responses_total{status=\"412\",} 1.0");
    assertSample("kvorum_http_requests_in_flight{listener=\"client\",} 0.0");
    assertSample("kvorum_http_requests_in_flight{listener=\"admin\",} 1.0");
  }

  @Test
  void aNodesStatusIsReadAtTheScrape() throws IOException {
    assertSample("kvorum_raft_term{shard=\"1\",keyspace=\"default\",} 5.0");
    assertSample("kvorum_raft_leader{shard=\"1\",keyspace=\"default\",} 1.0");
    assertSample(
        "kvorum_raft_lag_entries{shard=\"1\",keyspace=\"default\",node=\"17446744073709551615\",}"
            + " 31.0");
    assertSample("kvorum_engine_bytes{shard=\"1\",keyspace=\"default\",} 4194304.0");
    assertSample("kvorum_queue_depth{shard=\"1\",keyspace=\"default\",} 2.0");
    assertSample("kvorum_expired_keys_total{shard=\"1\",keyspace=\"default\",} 12.0");
    assertSample("kvorum_expiry_lag_seconds{shard=\"1\",keyspace=\"default\",} 1.5");
    assertSample("kvorum_wal_bytes 1048576.0");
    assertSample("kvorum_disk_size_bytes 1.2E10");
    assertSample("kvorum_nodes 2.0");
    assertSample("kvorum_raft_spare_voters{shard=\"1\",keyspace=\"default\",} 0.0");
    assertSample("kvorum_node_phase{phase=\"ready\",} 1.0");
    assertSample("jvm_threads_current");
    assertSample("kvorum_operations_running{kind=\"reshard\",} 0.0");
    assertSample("kvorum_detours_total 12.0");
    assertSample("kvorum_feature_level 7.0");
    assertSample("kvorum_detours_failed_total 3.0");
    assertSample("kvorum_moved_bytes_total 4096.0");
  }

  @Test
  void transactionsAreCountedAndTheOldestLockOfAllShardsIsShown() throws IOException {
    assertSample("kvorum_oldest_lock_seconds 0.0");
    TransactionStats stats = servers.node.transactions();
    stats.count(TransactionStats.End.COMMITTED);
    stats.count(TransactionStats.End.COMMITTED);
    stats.count(TransactionStats.End.PRECONDITION_FAILED);
    stats.countRestart();
    stats.setOldestLocks(Map.of(1L, new OldestLock(2_500, 2), 2L, new OldestLock(12_500, 3)));
    assertSample("kvorum_transactions_total{outcome=\"committed\",} 2.0");
    assertSample("kvorum_transactions_total{outcome=\"precondition_failed\",} 1.0");
    assertSample("kvorum_transactions_total{outcome=\"unknown\",} 0.0");
    assertSample("kvorum_transaction_restarts_total 1.0");
    assertSample("kvorum_oldest_lock_seconds 12.5");
  }

  @Test
  void everyShardThatOwnsKeysHasASampleForItsLeader() throws IOException {
    servers.node.shards = 4; // of which the cluster's map has three
    assertEquals(
        List.of(
            "kvorum_raft_leader_known{shard=\"0\",keyspace=\"\",} 0.0",
            "kvorum_raft_leader_known{shard=\"1\",keyspace=\"default\",} 1.0",
            "kvorum_raft_leader_known{shard=\"2\",keyspace=\"default\",} 1.0"),
        scrape().lines().filter(line -> line.startsWith("kvorum_raft_leader_known{")).toList());
  }

  @Test
  void theSizeOfAKeyspaceCountsShardsWithoutSamplesOfTheirOwn() throws IOException {
    servers.node.shards = NodeCollector.SHARDS_MAX + 45; // one of them is meta
    assertSample("kvorum_keyspace_bytes{keyspace=\"default\",} " + 300 * 4_194_304.0);
  }

  @Test
  void theCoordinatorHasTheUseAndTheQuotaOfAKeyspace() throws IOException {
    FakeCluster cluster = servers.cluster;

    cluster.change(new KeyspaceCommand.SetQuota(Keyspace.FIRST, 5_000));
    assertEquals(List.of(), quotaSamples());

    List<Placement> voters = cluster.state().shard(1).orElseThrow().voters();
    var shard =
        new ShardSummary(
            voters.getFirst().node(),
            Map.of(
                voters.get(0).replica(), new ReplicaSummary(true, 0, false, 1_000),
                voters.get(1).replica(), new ReplicaSummary(true, 0, false, 1_000),
                voters.get(2).replica(), new ReplicaSummary(false, 0, false, 0)));
    ControlTestAccess.coordinate(
        cluster.reporter,
        new ObservedCluster(
            List.of(), Map.of(), Map.of(1L, shard), Map.of(), List.of(), List.of(), List.of()));
    String used = "kvorum_keyspace_used_bytes{keyspace=\"default\",} 3000.0";
    assertEquals(
        List.of(used, "kvorum_keyspace_quota_bytes{keyspace=\"default\",} 5000.0"), quotaSamples());

    cluster.change(new KeyspaceCommand.SetQuota(Keyspace.FIRST, 0));
    assertEquals(List.of(used), quotaSamples());
  }

  private List<String> quotaSamples() throws IOException {
    return scrape().lines().filter(line -> line.matches("kvorum_keyspace_(used|quota).*")).toList();
  }

  @Test
  void syncsAreFedInNanoseconds() throws IOException {
    servers.metrics.walSyncNanos().accept(200_000);
    assertSample("kvorum_wal_fsync_duration_seconds_bucket{le=\"1.0E-4\",} 0.0");
    assertSample("kvorum_wal_fsync_duration_seconds_bucket{le=\"2.5E-4\",} 1.0");
  }

  @Test
  void thousandsOfShardsDoNotFloodPrometheus() throws IOException {
    servers.node.shards = 5000;
    String text = servers.admin("GET /metrics").text();
    assertEquals(256, text.lines().filter(line -> line.startsWith("kvorum_raft_term{")).count());
    assertTrue(text.contains("kvorum_shards 5000.0"));
  }

  @Test
  void requestsThatAreNotHttpAreCountedApart() throws IOException {
    try (var connection = servers.connect()) {
      connection.send(RawConnection.latin1("nonsense\r\n\r\n"));
      assertEquals(400, connection.read().status());
    }
    assertSample("kvorum_http_malformed_requests_total 1.0");
  }

  /** A request is counted after its response was sent, so that the client may be a moment ahead. */
  private void assertSample(String start) throws IOException {
    long deadline = System.nanoTime() + 30_000_000_000L;
    String text = scrape();
    while (!hasSample(text, start) && System.nanoTime() < deadline) {
      text = scrape();
    }
    assertTrue(hasSample(text, start), start + " in\n" + text);
  }

  private String scrape() throws IOException {
    var response = servers.admin("GET /metrics");
    assertEquals("text/plain; version=0.0.4; charset=utf-8", response.header("content-type"));
    return response.text();
  }

  private static boolean hasSample(String text, String start) {
    return text.lines().anyMatch(line -> line.startsWith(start));
  }
}
