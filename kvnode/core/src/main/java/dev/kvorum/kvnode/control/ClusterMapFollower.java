package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.peer.Peers;
import dev.kvorum.kvnode.peer.PendingRequest;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.shard.route.LocalShards;
import dev.kvorum.kvnode.shard.route.NodeContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Keeps the map up to date where this node's replica of meta doesn't: on a node that has none, has
 * just joined, or was away while the group changed. It asks one node after the other, and every
 * other time one with a replica of meta, which gets changes first. With an old map, requests go to
 * replicas that have moved away.
 */
final class ClusterMapFollower {

  private static final long EVERY_NANOS = Duration.ofMillis(100).toNanos();

  /** Until an answer counts as lost. */
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();

  /** Between requests while meta's log should bring the changes. */
  private static final long SELDOM_NANOS = Duration.ofSeconds(5).toNanos();

  private final long self;
  private final ClusterMap map;
  private final LocalShards local;
  private final Peers peers;
  private final Queue<PeerResponse> heard = new ConcurrentLinkedQueue<>();
  private Optional<PendingRequest> open = Optional.empty();
  private boolean begun;
  private long askedNanos;
  private int turn;

  ClusterMapFollower(NodeContext nodeContext) {
    self = nodeContext.self();
    map = nodeContext.map();
    local = nodeContext.local();
    peers = nodeContext.peers();
  }

  /** On the replica thread, at every tick. */
  void tick(long now) {
    for (PeerResponse next = heard.poll(); next != null; next = heard.poll()) {
      take(next);
    }
    if (!begun) {
      begun = true;
      askedNanos = now;
    } else if (now - askedNanos >= pauseNanos()) {
      askedNanos = now;
      map.state().ifPresent(this::ask);
    }
  }

  private long pauseNanos() {
    if (isFollowedHere() && !isDraining()) {
      return SELDOM_NANOS; // an election takes its time, too
    }
    return open.isPresent() ? TIMEOUT_NANOS : EVERY_NANOS;
  }

  /** Such a node may be removed at any moment, and has to know by then that it is empty. */
  private boolean isDraining() {
    return map.state()
        .flatMap(state -> state.node(self))
        .filter(node -> node.state().isDraining())
        .isPresent();
  }

  /** As far as this node knows: a removed replica may not have heard of its removal. */
  private boolean isFollowedHere() {
    return local
        .replicaOfShard(ShardDescriptor.META)
        .filter(meta -> meta.leader() != HardState.NOBODY)
        .isPresent();
  }

  private void ask(ClusterState known) {
    open.ifPresent(PendingRequest::cancel);
    int round = turn++;
    List<Long> followers =
        known.shard(ShardDescriptor.META).map(ShardDescriptor::nodes).orElse(List.of());
    List<Long> asked = others(round % 2 == 0 ? followers : nodes(known));
    if (!asked.isEmpty()) {
      long node = asked.get(Math.floorMod(round / 2, asked.size()));
      open =
          Optional.of(
              peers.request(
                  node, new ClusterRequest.GetClusterMap(known.version()).encode(), heard::add));
    }
  }

  private static List<Long> nodes(ClusterState known) {
    return known.nodes().stream().map(NodeInfo::id).toList();
  }

  private List<Long> others(List<Long> nodes) {
    return nodes.stream().filter(node -> node != self).toList();
  }

  private void take(PeerResponse peerResponse) {
    open = Optional.empty();
    if (peerResponse instanceof PeerResponse.Replied(byte[] payload) && payload.length > 0) {
      MetaJson.decodeIfKnown(payload, ClusterState.class)
          .filter(state -> map.state().filter(known -> isOfSame(known, state)).isPresent())
          .ifPresent(map::update);
    }
  }

  private static boolean isOfSame(ClusterState known, ClusterState other) {
    return known.clusterId().equals(other.clusterId());
  }
}
