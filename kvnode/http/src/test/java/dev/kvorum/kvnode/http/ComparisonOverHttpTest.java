package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.kvnode.CapturedLog;
import dev.kvorum.kvnode.GoldenFiles;
import dev.kvorum.kvnode.access.AccessMode;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.meta.ClusterState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Comparisons and replacements against a fake meta that commits everything at once. */
@Tag("gate")
class ComparisonOverHttpTest {
  private static final String REPLACE = "POST /admin/shards/1/replace";

  @AutoClose private final TestServers servers = new TestServers();

  @Test
  void aSuspectIsInTheComparisonTheClusterAndTheMetrics() throws IOException {
    assertTrue(metrics().contains("\nkvorum_comparison_age_seconds +Inf\n"));
    String begun = answered(202, servers.admin("POST /admin/comparison"));
    assertTrue(begun.contains("\"round\":1,\"running\":true"), begun);

    servers.cluster.compared(1, 101L);
    servers.cluster.compared(2);
    servers.cluster.notCompared(2, "node 3 does not answer");

    GoldenFiles.HTTP.check(
        "comparison.json", answered(200, servers.admin("GET /admin/comparison")));
    assertTrue(metrics().contains("\nkvorum_suspect_replicas 1.0\n"));
    assertTrue(metrics().contains("\nkvorum_comparison_age_seconds 60.0\n"));
    answered(202, servers.admin(REPLACE, "{\"node\":2}"));
    GoldenFiles.HTTP.check(
        "cluster-with-suspect.json", answered(200, servers.admin("GET /admin/cluster")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 | {}                | 400 | with the id or ordinal of a node
          1 | {"node":2,"to":3} | 400 | 'to' is not known
          0 | {"node":2}        | 400 | Shard 0 is meta
          9 | {"node":2}        | 404 | There is no shard 9
          1 | {"node":55}       | 404 | There is no node 55
          1 | {"node":3}        | 409 | has no replica on
          1 | {"node":0}        | 409 | is no suspect
          """)
  void aRefusedReplacementChangesNothing(String shard, String body, int status, String says)
      throws IOException {
    servers.cluster.compared(1, 101L);
    ClusterState before = servers.cluster.state();

    String text = answered(status, servers.admin("POST /admin/shards/" + shard + "/replace", body));

    assertTrue(text.contains(says), text);
    assertEquals(before, servers.cluster.state());
  }

  @Test
  void onlyTheLevelAllSeesKeysAndTheAuditLogNamesTheNode(@TempDir Path folder) throws IOException {
    try (var closed = new ClosedServers(folder, AccessMode.ENFORCED);
        var audit = new CapturedLog("audit")) {
      closed.ports.cluster.compared(1, 101L);
      String operator = ClosedServers.bearer(closed.user("ann", AdminLevel.OPERATE));

      try (var connection = closed.connect(closed.adminTlsPort())) {
        for (String method : List.of("GET", "POST")) {
          String head = TestServers.versioned(method + " /admin/comparison" + operator);
          String text = connection.exchange(head, new byte[0]).text();
          assertTrue(text.contains("suspects") && !text.contains("keys\""), text);
        }
      }
      assertTrue(closed.administer("GET /admin/comparison", "").text().contains("orders/17"));
      answered(202, closed.administer(REPLACE, "{\"node\":2}"));
      assertEquals(1, audit.with(REPLACE + " node=101").size(), audit.lines()::toString);
      assertEquals(1, audit.with("POST /admin/comparison").size());
    }
  }

  private String metrics() throws IOException {
    return servers.admin("GET /metrics").text();
  }

  private static String answered(int status, Response response) {
    assertEquals(status, response.status(), response::text);
    return response.text();
  }
}
