package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.common.Service;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import io.helidon.http.HeaderValues;
import io.helidon.webserver.http.ServerRequest;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Refuses the requests for a keyspace that is retired, or of which this cluster has only a standby.
 * It closes the connection, so that the client's next one reaches the side that its load balancer
 * has chosen by then. It comes before authentication, because this side may not know the client's
 * token.
 */
public final class ServedElsewhere implements Service {
  private static final HttpResponse REFUSAL =
      Problems.answer(
              ProblemType.KEYSPACE_ELSEWHERE,
              "Nothing was done. In this cluster the keyspace is a standby, or was retired for one: send the request again, to the cluster that serves it.")
          .with(HeaderValues.CONNECTION_CLOSE);

  private final Supplier<Optional<ClusterState>> cluster;
  private final String root;
  private final Service service;
  private volatile Names known = new Names(-1, Set.of());

  /** Those that are served elsewhere in one version of the map. */
  private record Names(long version, Set<String> names) {}

  /**
   * @param root of the paths, before the keyspace's name
   */
  public ServedElsewhere(Supplier<Optional<ClusterState>> cluster, String root, Service service) {
    this.cluster = cluster;
    this.root = root;
    this.service = service;
  }

  @Override
  public HttpResponse answer(ServerRequest request) {
    Set<String> names = cluster.get().map(this::namesIn).orElse(Set.of());
    return !names.isEmpty() && names.contains(KvPath.keyspaceBelow(request.prologue(), root))
        ? REFUSAL
        : service.answer(request);
  }

  private Set<String> namesIn(ClusterState state) {
    Names last = known;
    if (last.version() != state.version()) {
      last =
          new Names(
              state.version(),
              state.keyspaces().stream()
                  .map(Keyspace::plainName)
                  .filter(state::isServedElsewhere)
                  .collect(Collectors.toSet()));
      known = last;
    }
    return last.names();
  }
}
