package dev.kvorum.kvnode.http.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ResourceId;
import dev.kvorum.client.admin.StandbyInfo;
import dev.kvorum.client.admin.StandbyList;
import dev.kvorum.kvnode.control.AdminRequestOutcome;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.StandbyValidation;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.meta.status.StandbyStatus;

/**
 * Lists, switches to, promotes and deletes standbys, on any node.
 *
 * <pre>{@code
 * curl http://127.0.0.1:9081/admin/standbys
 * curl -X POST 'http://127.0.0.1:9081/admin/standbys/7/promote?force=true'
 * }</pre>
 */
record StandbyService(ClusterControl cluster) {
  void bind(AdminRouter router) {
    router.on(
        AdminRoutes.STANDBYS,
        _ -> Answer.ok(new StandbyList(StandbyStatus.all(state(), cluster.nowMillis()))));
    router.on(AdminRoutes.SWITCH_TO_STANDBY, call -> askSwitch(known(call), call.query()));
    router.on(AdminRoutes.PROMOTE_STANDBY, call -> promote(known(call), call.query()));
    router.on(AdminRoutes.DELETE_STANDBY, call -> delete(known(call)));
  }

  private Answer<StandbyInfo> askSwitch(Keyspace standby, QueryParameters query) {
    long after =
        query.has("after")
            ? CutService.number(query, "after")
            : standby.standby().switchRequest().number();
    return answer(cluster.standbys().askSwitch(standby.id(), after), standby);
  }

  private Answer<StandbyInfo> promote(Keyspace standby, QueryParameters query) {
    if (!query.flag("force") && !query.flag("switched")) {
      throw QueryParameters.bad(
          "force",
          "has to be true: a promotion loses the source's latest writes, and doesn't stop the source.");
    }
    return answer(
        cluster
            .standbys()
            .promote(
                standby.id(), query.flag("force") ? Standby.Phase.FORCED : Standby.Phase.SWITCHED),
        standby);
  }

  private Answer<ResourceId> delete(Keyspace standby) {
    return AdminRequestResponses.of(
        cluster.standbys().delete(standby.id()),
        _ -> new ResourceId(Labels.id(standby.id())),
        ProblemType.KEYSPACE_NOT_FOUND);
  }

  private Answer<StandbyInfo> answer(AdminRequestOutcome outcome, Keyspace standby) {
    return AdminRequestResponses.of(
        outcome,
        now -> StandbyStatus.of(now.keyspace(standby.id()).orElse(standby), cluster.nowMillis()),
        ProblemType.KEYSPACE_NOT_FOUND);
  }

  /** Also one that is promoted, so that a request can be repeated. */
  private Keyspace known(AdminCall call) {
    long id = Long.parseLong(call.name());
    cluster.awaitKeyspace(id);
    ClusterState state = state();
    return state
        .keyspace(id)
        .filter(found -> found.standby().phase() != Standby.Phase.NONE)
        .orElseThrow(
            () ->
                AdminRequestResponses.problem(
                        StandbyValidation.unknown(state, id).orElseThrow(),
                        ProblemType.KEYSPACE_NOT_FOUND)
                    .asException());
  }

  private ClusterState state() {
    return ClusterService.requireMember(cluster.state());
  }
}
