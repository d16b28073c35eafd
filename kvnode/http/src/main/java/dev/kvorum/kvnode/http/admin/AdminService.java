package dev.kvorum.kvnode.http.admin;

import dev.kvorum.kvnode.admission.RequestMemory;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.http.auth.Caller;
import dev.kvorum.kvnode.http.auth.Gate;
import dev.kvorum.kvnode.http.common.AuditLog;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.metrics.Metrics;
import dev.kvorum.kvnode.http.usage.ClusterUsage;
import dev.kvorum.kvnode.http.usage.NodeUsage;
import dev.kvorum.kvnode.shard.route.NodeControl;
import io.helidon.webserver.http.ServerRequest;

/** Serves the {@link dev.kvorum.client.admin.AdminRoutes}, on the admin port of any node. */
public final class AdminService implements Gate.Guarded {
  private final AdminRouter router;

  public AdminService(
      NodeControl node,
      ClusterControl cluster,
      HttpOptions options,
      AuditLog audit,
      Metrics metrics,
      NodeUsage usage) {
    router = new AdminRouter(audit);
    var memory = new RequestMemory(options.heap());
    new NodeService(node, cluster, options).bind(router);
    new ClusterService(node, cluster).bind(router);
    new ComparisonService(cluster).bind(router);
    new KeyspaceService(cluster).bind(router);
    new LossService(cluster).bind(router);
    new UserService(cluster).bind(router);
    var overview = new OverviewService(node, cluster, options, metrics, usage);
    overview.bind(router);
    new OutageService(cluster, overview.rounds()).bind(router);
    new TopService(cluster, new ClusterUsage(node, cluster, usage)).bind(router);
    new CutService(cluster, metrics, options.limits(), memory).bind(router);
    var rows = new RowBodies(options.limits(), memory);
    new RestoreService(cluster, rows).bind(router);
    new StandbyService(cluster).bind(router);
    new CopierService(cluster, rows).bind(router);
    new RestoreRecordService(cluster).bind(router);
  }

  @Override
  public HttpResponse answer(ServerRequest request, Caller caller) {
    return router.answer(request, caller);
  }
}
