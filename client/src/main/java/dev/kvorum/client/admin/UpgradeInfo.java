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

  /**
   * @param level empty if the node is not connected
   */
  public record Node(String id, int ordinal, Optional<Integer> level) {}
}
