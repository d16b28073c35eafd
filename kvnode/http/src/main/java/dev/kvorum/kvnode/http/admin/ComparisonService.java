package dev.kvorum.kvnode.http.admin;

import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ComparisonInfo;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.result.Outcome;

/** Asks for a comparison of all replicas, and shows what comparisons have found. */
record ComparisonService(ClusterControl cluster) {
  void bind(AdminRouter router) {
    router.on(AdminRoutes.COMPARISON, this::show);
    router.on(
        AdminRoutes.COMPARE,
        call ->
            AdminRequestResponses.of(
                cluster.comparisons().compare(),
                now -> info(now, call),
                ProblemType.NOT_IN_CLUSTER));
  }

  private Answer<ComparisonInfo> show(AdminCall call) {
    ClusterState state = ClusterService.member(cluster.state());
    return state.level() < FeatureLevel.COMPARISONS
        ? Answer.refused(new Outcome.FeatureNotEnabled())
        : Answer.ok(info(state, call));
  }

  /** Keys are often secrets, and only the level {@code all} can grant itself access to them. */
  private ComparisonInfo info(ClusterState state, AdminCall call) {
    boolean showsKeys = call.caller().hasAdmin(AdminLevel.ALL) && !call.caller().lacksRequiredTls();
    return ComparisonJson.withShards(cluster.comparisons().summary(state), _ -> true, showsKeys);
  }
}
