package dev.kvorum.kvnode.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.kvnode.cli.status.Member;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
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

  @Test
  void aSilentNodeWhosePlaceIsTakenIsMarked() throws IOException {
    String json =
        """
        {"nodes": [
          {"id": "1", "name": "#1"},
          {"id": "2", "name": "#2", "replaced": true},
          {"id": "3", "name": "#2"}]}
        """;
    ClusterInfo cluster = AdminJson.read(new ObjectMapper().readTree(json), ClusterInfo.class);
    NodeNames names =
        NodeNames.of(List.of(), Member.allOf(new ObjectMapper().readTree(json)), cluster);
    assertEquals(
        List.of("#1", "#2(replaced)", "#2"), Stream.of("1", "2", "3").map(names::of).toList());
    assertEquals("2", names.id("#2(replaced)", cluster));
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
        new NodeNames(Map.of(), Set.of()));
  }
}
