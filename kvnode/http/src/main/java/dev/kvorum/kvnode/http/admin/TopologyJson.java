package dev.kvorum.kvnode.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.kvnode.http.common.BodyReader;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.nodes.Topology;
import io.helidon.webserver.http.ServerRequest;
import java.util.Map;
import java.util.stream.Collectors;

/** The topology as JSON, in requests and responses. */
final class TopologyJson {

  private static final String FORM =
      "The body is an object such as {\"machines\":{\"m1\":\"a\",\"m2\":\"\"},\"spreadOverZones\":true}.";

  /** The names of 99 machines and their zones fit, however long Kubernetes lets them be. */
  private static final int BODY_BYTES_MAX = 32 << 10;

  private TopologyJson() {}

  static ClusterInfo.Topology of(ClusterState state) {
    return new ClusterInfo.Topology(
        state.topology().machines(), state.topology().spreadOverZones());
  }

  static Topology read(ServerRequest request) {
    JsonNode json =
        JsonRequestBody.parse(
            BodyReader.read(request, BODY_BYTES_MAX), ClusterInfo.Topology.class, FORM);
    JsonNode machines = json.path("machines");
    JsonNode spreads = json.path("spreadOverZones");
    if (!machines.isObject()
        || !machines.valueStream().allMatch(JsonNode::isTextual)
        || machines.has("")
        || !spreads.isBoolean()) {
      throw JsonRequestBody.bad(FORM);
    }
    if (machines.size() > Topology.MACHINES_MAX) {
      throw JsonRequestBody.bad(
          "machines may have " + Topology.MACHINES_MAX + " members: list only those with nodes.");
    }
    return new Topology(
        machines
            .propertyStream()
            .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().asText())),
        spreads.asBoolean());
  }
}
