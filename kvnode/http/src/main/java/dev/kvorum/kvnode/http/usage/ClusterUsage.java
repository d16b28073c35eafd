package dev.kvorum.kvnode.http.usage;

import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.TopInfo;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.overview.OverviewRequest;
import dev.kvorum.kvnode.shard.route.NodeControl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Adds up the usage of all nodes, at most once a second for all viewers. Thread-safe. */
public final class ClusterUsage {
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long KEPT_NANOS = Duration.ofSeconds(1).toNanos();

  private final NodeControl node;
  private final ClusterControl cluster;
  private final NodeUsage own;
  private Optional<TopInfo> last = Optional.empty();
  private long lastNanos;

  public ClusterUsage(NodeControl node, ClusterControl cluster, NodeUsage own) {
    this.node = node;
    this.cluster = cluster;
    this.own = own;
  }

  /** As {@link NodeUsage#report}. Blocks for a second at most, however many nodes are silent. */
  public synchronized TopInfo report(ClusterState state) {
    Clock clock = cluster.overview().clock();
    if (last.isEmpty() || clock.nanos() - lastNanos >= KEPT_NANOS) {
      last = Optional.of(collect(state, clock.nanos() + TIMEOUT_NANOS));
      lastNanos = clock.nanos();
    }
    return last.orElseThrow();
  }

  private TopInfo collect(ClusterState state, long deadlineNanos) {
    long self = node.status().nodeId();
    Map<NodeInfo, CompletableFuture<Optional<byte[]>>> replies = new LinkedHashMap<>();
    for (NodeInfo other : state.nodes()) {
      if (other.id() != self) {
        replies.put(other, ask(other.id(), deadlineNanos));
      }
    }
    TopInfo here = own.report();
    var sum = new UsageSum();
    sum.add(here);
    List<String> missing = new ArrayList<>();
    replies.forEach(
        (other, reply) ->
            reply
                .join()
                .ifPresentOrElse(
                    bytes -> sum.add(AdminJson.read(Json.parse(bytes), TopInfo.class)),
                    () -> missing.add(String.valueOf(other.ordinal()))));
    return sum.report(here.seconds(), missing);
  }

  private CompletableFuture<Optional<byte[]>> ask(long other, long deadlineNanos) {
    return cluster.levels().levelOf(other).isPresent()
        ? cluster.overview().ask(other, OverviewRequest.USAGE, deadlineNanos)
        : CompletableFuture.completedFuture(Optional.empty());
  }
}
