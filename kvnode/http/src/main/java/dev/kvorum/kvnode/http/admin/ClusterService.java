package dev.kvorum.kvnode.http.admin;

import dev.kvorum.client.admin.AdminBodies;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.OperationInfo;
import dev.kvorum.client.admin.PreferredZones;
import dev.kvorum.client.admin.RemovedNode;
import dev.kvorum.client.admin.StartedOperation;
import dev.kvorum.client.admin.StopPermit;
import dev.kvorum.client.admin.UpgradeInfo;
import dev.kvorum.kvnode.control.AdminRequestOutcome;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.meta.RequestValidation;
import dev.kvorum.kvnode.shard.route.NodeControl;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;

/** Shows and changes the cluster's nodes, shards and operations, on any node. */
record ClusterService(NodeControl node, ClusterControl cluster) {
  void bind(AdminRouter router) {
    router.on(AdminRoutes.CLUSTER, _ -> Answer.ok(whole(state())));
    router.on(AdminRoutes.UPGRADE, _ -> Answer.ok(upgrade(state())));
    router.on(
        AdminRoutes.FINISH_UPGRADE, _ -> answer(cluster.levels().finishUpgrade(), this::upgrade));
    router.on(AdminRoutes.LEADER_ZONES, _ -> Answer.ok(new PreferredZones(state().leaderZones())));
    router.on(AdminRoutes.SET_LEADER_ZONES, this::setLeaderZones);
    router.on(AdminRoutes.TOPOLOGY, _ -> Answer.ok(TopologyJson.of(state())));
    router.on(AdminRoutes.SET_TOPOLOGY, this::setTopology);
    router.on(
        AdminRoutes.OPERATIONS, _ -> Answer.ok(OperationJson.all(state(), cluster.clusterView())));
    router.on(AdminRoutes.OPERATION, call -> operation(ResourceNames.operation(call.name())));
    router.on(AdminRoutes.ABORT_OPERATION, call -> abort(ResourceNames.operation(call.name())));
    router.on(AdminRoutes.DRAIN_NODE, call -> changeNode(call, cluster.nodes()::drain));
    router.on(AdminRoutes.UNDRAIN_NODE, call -> changeNode(call, cluster.nodes()::undrain));
    router.on(AdminRoutes.END_PERMIT, call -> changeNode(call, cluster.permits()::end));
    router.on(AdminRoutes.PERMIT_STOP, this::permit);
    router.on(AdminRoutes.REMOVE_NODE, this::removeNode);
    router.on(AdminRoutes.MOVE_REPLICA, this::move);
    router.on(AdminRoutes.REPLACE_REPLICA, this::replace);
  }

  private ClusterInfo whole(ClusterState state) {
    return new ClusterJson(state, cluster.clusterView(), node.status())
        .whole(node.isOnKubernetes(), ComparisonJson.totals(cluster.comparisons().summary(state)));
  }

  private UpgradeInfo upgrade(ClusterState state) {
    return UpgradeJson.of(state, cluster.levels());
  }

  private Answer<PreferredZones> setLeaderZones(AdminCall call) {
    return answer(
        cluster.nodes().preferLeadersIn(JsonRequestBody.zones(call.request())),
        now -> new PreferredZones(now.leaderZones()));
  }

  private Answer<ClusterInfo.Topology> setTopology(AdminCall call) {
    return answer(cluster.nodes().setTopology(TopologyJson.read(call.request())), TopologyJson::of);
  }

  private Answer<OperationInfo> operation(long id) {
    ClusterState state = requireMember(cluster.stateWithOperation(id));
    Optional<RequestRefusal> unknown = RequestValidation.unknownOperation(state, id);
    if (unknown.isPresent()) {
      return Answer.problem(
          AdminRequestResponses.problem(unknown.get(), ProblemType.NOT_IN_CLUSTER));
    }
    Optional<ObservedCluster> observed =
        state.operation(id).isPresent() ? cluster.clusterView() : Optional.empty();
    return Answer.ok(OperationJson.of(id, state, observed));
  }

  private Answer<OperationInfo> abort(long id) {
    requireMember(cluster.stateWithOperation(id));
    return answer(cluster.shards().abort(id), now -> OperationJson.of(id, now, Optional.empty()));
  }

  private Answer<RemovedNode> removeNode(AdminCall call) {
    long id = nodeId(call.name());
    return answer(
        call.query().flag("lost") ? cluster.nodes().removeLost(id) : cluster.nodes().remove(id),
        _ -> new RemovedNode(Labels.id(id)));
  }

  private Answer<ClusterInfo.Node> changeNode(
      AdminCall call, LongFunction<AdminRequestOutcome> change) {
    long id = nodeId(call.name());
    return answer(
        change.apply(id),
        now ->
            new ClusterJson(now, Optional.empty(), node.status()).node(now.node(id).orElseThrow()));
  }

  private Answer<StopPermit> permit(AdminCall call) {
    return answer(
        cluster.permits().request(nodeId(call.name())),
        _ -> {
          throw new IllegalStateException("a permit is granted or refused");
        });
  }

  private Answer<StartedOperation> move(AdminCall call) {
    AdminBodies.Move ends = JsonRequestBody.move(call.request());
    return answer(
        cluster
            .shards()
            .move(ResourceNames.shard(call.name()), nodeId(ends.from()), nodeId(ends.to())),
        _ -> new StartedOperation(Optional.empty()));
  }

  private Answer<StartedOperation> replace(AdminCall call) {
    long id = nodeId(JsonRequestBody.node(call.request()));
    call.audit().add("node=" + Labels.id(id));
    return answer(
        cluster.shards().replace(ResourceNames.shard(call.name()), id),
        _ -> new StartedOperation(Optional.empty()));
  }

  private static <A extends Record> Answer<A> answer(
      AdminRequestOutcome outcome, Function<ClusterState, A> done) {
    return AdminRequestResponses.of(outcome, done, ProblemType.NOT_IN_CLUSTER);
  }

  private long nodeId(String text) {
    return ResourceNames.node(text, state());
  }

  private ClusterState state() {
    return requireMember(cluster.state());
  }

  static ClusterState requireMember(Optional<ClusterState> state) {
    return state.orElseThrow(
        () ->
            Problem.of(
                    ProblemType.NOT_READY,
                    "This node belongs to no cluster: ask another one. GET /admin/status says what"
                        + " it waits for.")
                .asException());
  }
}
