package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.common.Service;
import dev.kvorum.kvnode.meta.ClusterState;
import io.helidon.webserver.http.ServerRequest;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Refuses all requests for keys while a new cluster waits for the backup that it begins with. It
 * comes before authentication: the cluster has no users at first, and a client that gets 401 gives
 * up a token that is about to work.
 */
public record AwaitedRestore(Supplier<Optional<ClusterState>> cluster, Service service)
    implements Service {
  @Override
  public HttpResponse answer(ServerRequest request) {
    return cluster.get().filter(state -> !state.restores().awaited().isEmpty()).isPresent()
        ? Problems.answer(
            ProblemType.KEYSPACE_NOT_READY,
            "Nothing was done. The cluster is being restored from a backup, and serves once all keyspaces are back.")
        : service.answer(request);
  }
}
