package dev.kvorum.client.admin;

import java.util.List;
import java.util.Optional;

/**
 * The feature levels of the cluster and its nodes: {@code GET} and {@code POST /admin/upgrade}.
 *
 * @param newestLevel that the answering node knows
 * @param obstacle why the upgrade can't be finished yet
 */
public record UpgradeInfo(int level, int newestLevel, List<Node> nodes, Optional<String> obstacle) {

  UpgradeInfo(JsonMembers json) {
    this(
        json.intValue("level"),
        json.intValue("newestLevel"),
        json.list("nodes", Node::new),
        json.optionalText("obstacle"));
  }

  /**
   * @param level empty if the node is not connected
   */
  public record Node(String id, int ordinal, Optional<Integer> level) {

    Node(JsonMembers json) {
      this(json.text("id"), json.intValue("ordinal"), json.optionalInt("level"));
    }
  }
}
