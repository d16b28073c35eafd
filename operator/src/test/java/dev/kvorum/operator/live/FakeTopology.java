package dev.kvorum.operator.live;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.operator.live.FakeNodes.Answer;
import java.io.IOException;
import java.util.List;

/** The topology behind the nodes' admin ports. They have none until a test places them. */
final class FakeTopology {
  private static final JsonMapper JSON = new JsonMapper();

  private List<String> machines = List.of();
  private JsonNode topology = JSON.createObjectNode();

  /**
   * From now on the nodes know the request.
   *
   * @param byOrdinal the machine of each node
   */
  synchronized void place(List<String> byOrdinal) {
    machines = byOrdinal;
  }

  synchronized boolean spreadsOverZones() {
    return topology.path("spreadOverZones").asBoolean();
  }

  synchronized String machineOf(int ordinal) {
    return ordinal < machines.size() ? machines.get(ordinal) : "";
  }

  synchronized Answer put(byte[] body) throws IOException {
    topology = JSON.readTree(body);
    return new Answer(200, topology.toString());
  }

  /** Adds its members to the answer to {@code GET /admin/cluster}. */
  synchronized void addTo(ObjectNode cluster) {
    if (machines.isEmpty()) {
      return;
    }
    boolean isSpread =
        spreadsOverZones() && topology.path("machines").valueStream().distinct().count() >= 3;
    cluster.set("topology", topology);
    cluster
        .putObject("survives")
        .put("failure", isSpread ? "zone" : "machine")
        .put("limit", isSpread ? "" : "a zone has two voters");
  }
}
