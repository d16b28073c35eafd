package dev.kvorum.kvnode.http.admin;

import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ComparisonInfo;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.meta.ClusterState;

/** Asks for a comparison of all replicas, and shows what comparisons have found. */
record ComparisonService(ClusterControl cluster) {
  void bind(AdminRouter router) {
    router.on(
        AdminRoutes.COMPARISON,
        call -> Answer.ok(info(ClusterService.requireMember(cluster.state()), call)));
    router.on(
        AdminRoutes.COMPARE,
        call ->
            AdminRequestResponses.of(
                cluster.comparisons().compare(),
                now -> info(now, call),
                ProblemType.NOT_IN_CLUSTER));
  }

  /** Keys are often secrets, and only the level {@code all} can grant itself access to them. */
  private ComparisonInfo info(ClusterState state, AdminCall call) {
    boolean showsKeys = call.caller().hasAdmin(AdminLevel.ALL) && !call.caller().lacksRequiredTls();
    return ComparisonJson.withShards(cluster.comparisons().summary(state), _ -> true, showsKeys);
  }
}
