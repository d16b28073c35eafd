package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.NodeSeen;
import dev.kvorum.kvnode.meta.nodes.NodeCapacity;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests for more than the nodes or the map hold are refused. */
class KeyspaceRoomTest {
  private static final String RESTORE =
      "{\"name\":\"%s\",\"replace\":true,\"atMillis\":0,\"highestVersion\":1,\"settings\":{\"shards\":%d}}";

  @AutoClose private final TestServers servers = new TestServers();

  @Test
  void shardsThatTheHeapsDoNotHoldAreRefusedWithTheNumbers() throws IOException {
    report(_ -> NodeCapacity.ofReplicas(10));
    assertShards(409, "needs 36 replicas, and the nodes have room for 34", "a", 12);
    assertShards(409, "has 2 of the 10 replicas that its heap holds", "default", 11);
    assertAnswer(
        409, "ask for fewer shards", "POST /admin/restores", RESTORE.formatted("default", 12));
    assertShards(202, "", "default", 10);
    assertShards(409, "has 10 of the 10", "a", 1);
    report(_ -> NodeCapacity.ofReplicas(1));
    assertShards(202, "", "default", 3);
  }

  @Test
  void thePlanOfAReshardingChangesNothingAndIsRefusedAsTheReshardingWouldBe() throws IOException {
    assertShards(201, "", "a", 6);
    String plan = "GET /admin/keyspaces/a/reshard-plan";
    var before = servers.cluster.state();

    assertAnswer(200, "{\"splits\":6,\"merges\":5,\"shardsAtMost\":12}", plan + "?shards=7", "");
    assertAnswer(400, "shards", plan, "");
    assertAnswer(400, "shards", plan + "?shards=many", "");
    assertAnswer(400, "256", plan + "?shards=0", "");
    assertAnswer(404, "", "GET /admin/keyspaces/b/reshard-plan?shards=7", "");
    report(_ -> NodeCapacity.ofReplicas(10));
    assertAnswer(409, "ask for fewer shards", plan + "?shards=100", "");
    assertEquals(before, servers.cluster.state());
  }

  @Test
  void unequalNodesAreUsedToTheLastReplica() throws IOException {
    report(
        node ->
            NodeCapacity.ofReplicas(
                node == FakeCluster.FIRST || node == FakeCluster.LAST ? 6 : 100));
    assertShards(409, "room for 32", "a", 11);
    assertShards(201, "", "a", 10);
  }

  @Test
  void aFullNodeGetsNoReplica() throws IOException {
    report(node -> new NodeCapacity(100, 10, 10, node == FakeCluster.LAST, 0, 100));
    assertAnswer(
        409, "lacks disk space", "POST /admin/shards/1/move", "{\"from\":\"7\",\"to\":\"102\"}");
    assertAnswer(409, "lacks heap", "PUT /admin/keyspaces/a", "{\"engine\":\"memory\"}");
    assertShards(201, "", "a", 4);
    assertTrue(
        servers
            .cluster
            .state()
            .allShardsOf("a")
            .noneMatch(shard -> shard.nodes().contains(FakeCluster.LAST)));
  }

  @Test
  void droppedAndReplacingKeyspacesCountApart() throws IOException {
    for (int i = 1; i < 64; i++) {
      assertShards(201, "", "k" + i, 1);
    }
    drop("k1");
    assertShards(201, "", "last", 1);
    assertAnswer(201, "", "POST /admin/restores", RESTORE.formatted("default", 1));
    assertShards(409, "64 keyspaces", "more", 1);
    assertAnswer(409, "64 keyspaces", "POST /admin/keyspaces/1/undrop", "");
    assertAnswer(409, "64 keyspaces", "POST /admin/keyspaces/1/undrop?replace=true", "");
  }

  @Test
  void droppedShardsHaveALimitAndAreNotDeletedToMakeRoom() throws IOException {
    for (String name : List.of("a", "b", "c")) {
      assertShards(201, "", name, 256);
      drop(name);
    }
    assertShards(409, "'kv keyspaces drop 1 --keep 0h'", "d", 256);
    assertAnswer(200, "", "POST /admin/keyspaces/1/undrop", "");
    assertAnswer(409, "may have 512 shards", "POST /admin/keyspaces/2/undrop", "");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"255, 1", "4, 255"})
  void droppedKeyspacesLeaveRoomForRestores(int dropped, int shards) throws IOException {
    for (int i = 0; i < dropped; i++) {
      assertShards(201, "", "k" + i, shards);
      drop("k" + i);
    }
    String restore = RESTORE.formatted("default", shards);

    assertShards(409, "may have 256 and 1024", "more", shards);
    assertAnswer(201, "", "POST /admin/restores", restore);
  }

  private List<Long> nodes() {
    return servers.cluster.state().nodes().stream().map(NodeInfo::id).toList();
  }

  private void report(LongFunction<NodeCapacity> capacity) {
    Map<Long, NodeSeen> seen = new HashMap<>();
    nodes().forEach(node -> seen.put(node, new NodeSeen(true, 0, capacity.apply(node))));
    servers.cluster.observed =
        Optional.of(
            new ObservedCluster(
                List.of(), seen, Map.of(), Map.of(), List.of(), List.of(), List.of()));
  }

  private void drop(String name) throws IOException {
    assertAnswer(200, "", "DELETE /admin/keyspaces/%s?confirm=%1$s".formatted(name), "");
  }

  private void assertShards(int status, String words, String keyspace, int shards)
      throws IOException {
    assertAnswer(status, words, "PUT /admin/keyspaces/" + keyspace, "{\"shards\":" + shards + "}");
  }

  private void assertAnswer(int status, String words, String request, String body)
      throws IOException {
    servers.admin(request, body).assertSays(status, words);
  }
}
