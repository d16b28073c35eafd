package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.shard.route.DeadlineWatch;
import dev.kvorum.kvnode.shard.route.NodeContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Asks other nodes whether they have a state of the cluster. Blocks for 2 s at most. */
public record PropagationCheck(NodeContext node, DeadlineWatch deadlines)
    implements ClusterControl.Propagation {

  private static final long TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();
  private static final long PAUSE_NANOS = Duration.ofMillis(20).toNanos();

  @Override
  public List<NodeInfo> nodesWithout(ClusterState state, List<NodeInfo> asked) {
    long deadline = node.clock().nanos() + TIMEOUT_NANOS;
    List<NodeInfo> others = asked.stream().filter(other -> other.id() != node.self()).toList();
    List<NodeInfo> left = unconfirmed(others, state.version(), deadline);
    while (!left.isEmpty() && deadline - node.clock().nanos() > PAUSE_NANOS) {
      node.clock().parkNanos(this, PAUSE_NANOS);
      left = unconfirmed(left, state.version(), deadline);
    }
    return left;
  }

  /** A round is short, so that a node that hangs doesn't keep the others from being asked again. */
  private List<NodeInfo> unconfirmed(List<NodeInfo> nodes, long version, long deadline) {
    long now = node.clock().nanos();
    long roundEnd = now + Math.min(deadline - now, TIMEOUT_NANOS / 2);
    byte[] request = new ClusterRequest.GetClusterMap(version - 1).encode();
    List<CompletableFuture<PeerResponse>> answers = new ArrayList<>();
    for (NodeInfo other : nodes) {
      var answer = new CompletableFuture<PeerResponse>();
      deadlines.request(node.peers(), other.id(), request, roundEnd, answer::complete);
      answers.add(answer);
    }
    List<NodeInfo> left = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      if (!(answers.get(i).join() instanceof PeerResponse.Replied(byte[] map) && map.length > 0)) {
        left.add(nodes.get(i));
      }
    }
    return left;
  }
}
