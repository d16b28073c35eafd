package dev.kvorum.kvnode.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.control.LevelRequests;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.NodeInfo;

/** The progress of an upgrade as JSON: the feature level of the cluster and of each node. */
final class UpgradeJson {

  private UpgradeJson() {}

  static ObjectNode of(ClusterState state, LevelRequests levels) {
    ObjectNode json =
        Json.object().put("level", state.level()).put("newestLevel", FeatureLevel.NEWEST);
    ArrayNode nodes = json.putArray("nodes");
    for (NodeInfo node : state.nodes()) {
      ObjectNode known =
          nodes.addObject().put("id", Labels.id(node.id())).put("ordinal", node.ordinal());
      levels.levelOf(node.id()).ifPresent(level -> known.put("level", level));
    }
    levels.obstacle(state).ifPresent(why -> json.put("obstacle", why));
    return json;
  }
}
