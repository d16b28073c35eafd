package dev.kvorum.kvnode.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.ClusterInfo;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterTablesTest {

  @Test
  void aPreferenceThatNoReachableNodeMeetsIsNamed() throws IOException {
    assertEquals(
        "no reachable node is in a zone that is preferred for leaders (b, gone), so other zones lead",
        remarks("[\"b\", \"gone\"]").strip());
    assertEquals("", remarks("[\"a\", \"b\"]"));
    assertEquals("", remarks("[]"));
  }

  private static String remarks(String leaderZones) throws IOException {
    String cluster =
        """
        {"leaderZones": %s, "nodes": [
          {"id": "1", "zone": "a", "reachable": true},
          {"id": "2", "zone": "b", "reachable": false}]}
        """
            .formatted(leaderZones);
    return ClusterTables.leaderRemarks(
        AdminJson.read(new ObjectMapper().readTree(cluster), ClusterInfo.class),
        new NodeNames(Map.of()));
  }
}
