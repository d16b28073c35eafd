package dev.kvorum.kvnode.http.admin;

import dev.kvorum.kvnode.http.common.AllowedMethods;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.http.common.Service;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.route.NodeControl;
import dev.kvorum.kvnode.shard.route.NodeControl.NodeStatus;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Liveness, startup and readiness probes, for Kubernetes and others.
 *
 * <pre>{@code
 * curl http://127.0.0.1:9081/health/live
 * curl http://127.0.0.1:9081/health/started
 * curl http://127.0.0.1:9081/health/ready
 * curl http://127.0.0.1:9081/health/keyspaces/default
 * }</pre>
 */
public final class HealthService implements Service {

  private static final String KEYSPACES = "/health/keyspaces/";
  private static final HttpResponse NOT_READY =
      Problems.answer(ProblemType.NOT_READY, "The same path of the admin port says why.");

  /** Whether a 503 says what the node waits for, which may name its cluster and peers. */
  public enum Detail {
    INCLUDED,
    ADMIN_PORT_ONLY
  }

  private final NodeControl node;
  private final Supplier<Optional<ClusterState>> cluster;
  private final BooleanSupplier draining;
  private final Detail detail;

  public HealthService(
      NodeControl node,
      Supplier<Optional<ClusterState>> cluster,
      BooleanSupplier draining,
      Detail detail) {
    this.node = node;
    this.cluster = cluster;
    this.draining = draining;
    this.detail = detail;
  }

  @Override
  public HttpResponse answer(ServerRequest request) {
    QueryParameters.of(request.prologue(), Set.of());
    return switch (request.prologue().uriPath().rawPath()) {
      case "/health/live" -> AllowedMethods.read(request, () -> up("live"));
      case "/health/started" -> AllowedMethods.read(request, this::started);
      case "/health/ready" -> AllowedMethods.read(request, this::ready);
      case String path when path.startsWith(KEYSPACES) ->
          AllowedMethods.read(request, () -> serves(path.substring(KEYSPACES.length())));
      default ->
          Problems.answer(
              ProblemType.PATH_NOT_FOUND,
              "There are /health/live, /health/started, /health/ready and /health/keyspaces/NAME.");
    };
  }

  /** HAProxy's default health check is {@code OPTIONS /}; it looks at the status only. */
  public HttpResponse ofRoot(ServerRequest request) {
    return request.prologue().method().text().equals("OPTIONS")
        ? ready()
        : Problems.answer(
            ProblemType.PATH_NOT_FOUND, "Nothing is served here: see docs/reference/http.md.");
  }

  /** A node that waits to join a cluster has started: a restart would not help. */
  private HttpResponse started() {
    NodeStatus status = node.status();
    return switch (status.phase()) {
      case STARTING -> notYet(status);
      case WAITING_TO_JOIN, WARMING_UP, READY, UNHEALTHY, DRAINING -> up("started");
    };
  }

  private HttpResponse ready() {
    if (draining.getAsBoolean()) {
      return notReady(
          "The node is draining: it still answers requests. Send new ones to other nodes.");
    }
    NodeStatus status = node.status();
    return switch (status.phase()) {
      case READY -> up("ready");
      case WAITING_TO_JOIN, STARTING, WARMING_UP, UNHEALTHY, DRAINING -> notYet(status);
    };
  }

  /**
   * For a load balancer before a source and its standby. A keyspace that is read-only still serves.
   */
  private HttpResponse serves(String keyspace) {
    return cluster
            .get()
            .filter(
                state ->
                    state.keyspace(keyspace).isPresent()
                        && !state.isFounding(keyspace)
                        && !state.isClosed(keyspace))
            .isPresent()
        ? ready()
        : notReady(
            "This cluster doesn't serve that keyspace: 'kv keyspaces list' shows its phase.");
  }

  private HttpResponse notYet(NodeStatus status) {
    return notReady("The node's phase is " + Labels.phase(status.phase()) + ": " + status.detail());
  }

  private HttpResponse notReady(String why) {
    return switch (detail) {
      case INCLUDED -> Problems.answer(ProblemType.NOT_READY, why.strip());
      case ADMIN_PORT_ONLY -> NOT_READY;
    };
  }

  private static HttpResponse up(String status) {
    return Json.answer(Status.OK_200, Json.object().put("status", status));
  }
}
