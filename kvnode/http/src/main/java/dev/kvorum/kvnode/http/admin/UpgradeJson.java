package dev.kvorum.kvnode.http.admin;

import dev.kvorum.client.admin.UpgradeInfo;
import dev.kvorum.kvnode.control.LevelRequests;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;

/** The progress of an upgrade as JSON: the feature level of the cluster and of each node. */
final class UpgradeJson {

  private UpgradeJson() {}

  static UpgradeInfo of(ClusterState state, LevelRequests levels) {
    return new UpgradeInfo(
        state.level(),
        FeatureLevel.NEWEST,
        state.nodes().stream()
            .map(
                node ->
                    new UpgradeInfo.Node(
                        Labels.id(node.id()),
                        node.ordinal(),
                        levels.levelOf(node.id()).stream().boxed().findFirst()))
            .toList(),
        levels.obstacle(state));
  }
}
