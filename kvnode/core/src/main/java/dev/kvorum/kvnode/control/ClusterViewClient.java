package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.peer.Peers;
import dev.kvorum.kvnode.peer.PendingRequest;
import dev.kvorum.kvnode.shard.route.LocalShards;
import dev.kvorum.kvnode.shard.route.NodeContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Asks the operation coordinator for its view of the cluster. Blocks for a moment. */
public final class ClusterViewClient implements Supplier<Optional<ObservedCluster>> {

  private static final long TIMEOUT_NANOS = Duration.ofMillis(500).toNanos();

  private final long self;
  private final ClusterMap map;
  private final LocalShards local;
  private final NodeReporter nodeReporter;
  private final Peers peers;

  public ClusterViewClient(NodeContext nodeContext, NodeReporter nodeReporter) {
    self = nodeContext.self();
    map = nodeContext.map();
    local = nodeContext.local();
    peers = nodeContext.peers();
    this.nodeReporter = nodeReporter;
  }

  /** Empty while there is no coordinator, or it can't be reached. */
  @Override
  public Optional<ObservedCluster> get() {
    return nodeReporter
        .clusterView()
        .or(
            () ->
                coordinatorNodes().stream()
                    .filter(node -> node != self)
                    .map(this::ask)
                    .flatMap(Optional::stream)
                    .findFirst());
  }

  /** The node of meta's leader; where none is known, all nodes that it may be on. */
  private List<Long> coordinatorNodes() {
    OptionalLong leader =
        local
            .replicaOfShard(ShardDescriptor.META)
            .map(replica -> map.nodeOf(replica.leader()))
            .orElse(OptionalLong.empty());
    return leader.isPresent()
        ? List.of(leader.getAsLong())
        : map.shard(ShardDescriptor.META).map(ShardDescriptor::votingNodes).orElse(List.of());
  }

  private Optional<ObservedCluster> ask(long node) {
    var answer = new CompletableFuture<PeerResponse>();
    PendingRequest request =
        peers.request(node, new ClusterRequest.GetClusterView().encode(), answer::complete);
    answer.completeOnTimeout(
        new PeerResponse.Lost("too late"), TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
    Optional<ObservedCluster> told =
        answer.join() instanceof PeerResponse.Replied(byte[] payload) && payload.length > 0
            ? MetaJson.decodeIfKnown(payload, ObservedCluster.class)
            : Optional.empty();
    request.cancel(); // which does nothing if it was answered
    return told;
  }
}
