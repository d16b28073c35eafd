package dev.kvorum.kvnode.cli.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.client.admin.StatusInfo;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.kvnode.text.SizeText;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatusTablesTest {

  private static AdminResponse.Success told(int port, String file) throws IOException {
    JsonNode document =
        new ObjectMapper()
            .readTree(StatusTablesTest.class.getResourceAsStream("/cli/status/" + file));
    return new AdminResponse.Success(
        new Endpoint("127.0.0.1", port), StatusInfo.of(document), document);
  }

  @Test
  void leaderWithTheHighestTermIsBelieved() throws IOException {
    // node1 was paused and still believes that it is the leader of shard 1 in term 3; node2 leads
    // it in term 4.
    List<AdminResponse> answers =
        List.of(
            told(9081, "node1.json"),
            told(9082, "node2.json"),
            new AdminResponse.Failure(new Endpoint("127.0.0.1", 9083), "not running"));
    assertEquals(
        """
        cluster 7f9c24e8, 2 of 3 nodes answer of those asked; the cluster may have more

        NODE   STATE        ADMIN           LEADS  ENGINE   SYNC    WAL      FREE      ID
        node1  ready        127.0.0.1:9081  1      rocksdb  always  1.5 MiB  40.0 GiB  18446744073709551615
        node2  starting     127.0.0.1:9082  1      rocksdb  always  512 B    40.0 GiB  42
        ?      not running  127.0.0.1:9083
        node2: replays log

        SHARD  KEYSPACE  HASHES             LEADER  REPLICAS                    LAG                 TERM  COMMIT
        0      (meta)                       node1   127.0.0.1:7083 node1 node2  127.0.0.1:7083 120  3     17
        1      default   00000000-7fffffff  node2   127.0.0.1:7083 node1 node2  0                   4     905
        2      default   80000000-ffffffff  none    127.0.0.1:7083 node1 node2  -                   2     11
        """,
        StatusTables.of(answers, List.of()));
  }

  @Test
  void theLeaderIsUnknownIfNoReplicaWasAsked() throws IOException {
    JsonNode status =
        new ObjectMapper()
            .readTree(
                """
                {"nodeId":"1","name":"node1","phase":"ready","shards":[
                  {"id":"5","keyspace":"cache","nodes":["2"]}]}
                """);
    var answer =
        new AdminResponse.Success(new Endpoint("127.0.0.1", 9081), StatusInfo.of(status), status);
    String row = StatusTables.of(List.of(answer), List.of()).lines().toList().getLast();
    assertEquals("?", row.split(" +")[3]);
  }

  @Test
  void itNamesTheNodesWhoseLeaderlessReplicasMayLackWrites() throws IOException {
    List<AdminResponse> answers = List.of(sweeping(1, "true", 12), sweeping(2, "false", 14));
    String table = StatusTables.of(answers, List.of());
    assertEquals(
        """
        LEADERLESS SHARD  KEYSPACE  ANSWERING  MAY LACK WRITES  ALL COMPARED  DELETIONS KEPT
        5                 carts     2 of 3     3 node2          42 s ago      14
        """,
        table.substring(table.indexOf("LEADERLESS")));
  }

  private static AdminResponse.Success sweeping(int node, String current, long deletions)
      throws IOException {
    JsonNode status =
        new ObjectMapper()
            .readTree(
                """
                {"nodeId":"%d","name":"node%d","phase":"ready","shards":[
                  {"id":"5","keyspace":"carts","mode":"leaderless","nodes":["1","2","3"],
                   "local":{"replica":"7","sweep":{"current":%s,"ageMs":42000,"deletions":%d}}}]}
                """
                    .formatted(node, node, current, deletions));
    return new AdminResponse.Success(
        new Endpoint("127.0.0.1", 9080 + node), StatusInfo.of(status), status);
  }

  @Test
  void jsonThatIsNotANodeStatusIsRejected() throws IOException {
    JsonNode other = new ObjectMapper().readTree("{\"status\":\"UP\"}");
    assertThrows(IllegalArgumentException.class, () -> StatusInfo.of(other));
  }

  @Test
  void bytesHaveUnits() {
    assertEquals("1023 B", SizeText.rounded(1023));
    assertEquals("1.0 KiB", SizeText.rounded(1024));
    assertEquals("92.2 MiB", SizeText.rounded(96_650_000));
  }
}
