package dev.kvorum.kvnode.http.overview;

import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.overview.OverviewRequest;
import dev.kvorum.kvnode.overview.OverviewSource;
import dev.kvorum.kvnode.shard.route.NodeControl.Phase;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Asks the other nodes whether they are ready. */
public record ReadyPeers(ClusterControl cluster, long self) {

  private static final long TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();

  /** Whether at least half of all nodes are ready without this one. Blocks for a second at most. */
  public boolean areEnough() {
    List<NodeInfo> nodes = cluster.state().map(ClusterState::nodes).orElse(List.of());
    List<CompletableFuture<Boolean>> answers =
        nodes.stream().map(NodeInfo::id).filter(node -> node != self).map(this::isReady).toList();
    long ready = answers.stream().filter(CompletableFuture::join).count();
    return ready > 0 && 2 * ready >= nodes.size();
  }

  private CompletableFuture<Boolean> isReady(long node) {
    OverviewSource source = cluster.overview();
    if (cluster.levels().levelOf(node).isEmpty() || source.silentSinceNanos().containsKey(node)) {
      return CompletableFuture.completedFuture(false);
    }
    return source
        .ask(node, OverviewRequest.PHASE, source.clock().nanos() + TIMEOUT_NANOS)
        .thenApply(
            reply -> reply.filter(bytes -> Arrays.equals(bytes, reply(Phase.READY))).isPresent());
  }

  /** The reply to {@link OverviewRequest#PHASE}. */
  static byte[] reply(Phase phase) {
    return phase.name().getBytes(StandardCharsets.US_ASCII);
  }
}
