package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.NodeCommand.NodeJoined;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.peer.Peers;
import dev.kvorum.kvnode.peer.Reply;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.route.LocalShards;
import dev.kvorum.kvnode.shard.route.NodeContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Lets nodes join: any member takes the request, and the leader of meta commits it. Asking again,
 * here or elsewhere, changes nothing.
 */
final class JoinCoordinator {

  private static final long COMMIT_NANOS = Duration.ofSeconds(2).toNanos();

  private final JoinQueue joinQueue;
  private final ClusterMap map;
  private final LocalShards local;
  private final Peers peers;
  private final Clock clock;
  private int turn;

  JoinCoordinator(JoinQueue joinQueue, NodeContext nodeContext) {
    this.joinQueue = joinQueue;
    map = nodeContext.map();
    local = nodeContext.local();
    peers = nodeContext.peers();
    clock = nodeContext.clock();
  }

  /** On the replica thread, at every tick. */
  void tick() {
    for (Optional<JoinQueue.Waiting> next = joinQueue.next();
        next.isPresent();
        next = joinQueue.next()) {
      Reply reply = next.get().reply();
      switch (next.get().request()) {
        case ClusterRequest.Join(NodeJoined newcomer) -> {
          if (!register(newcomer, reply)) {
            forward(newcomer, reply);
          }
        }
        case ClusterRequest.ForwardedJoin(NodeJoined newcomer) -> {
          if (!register(newcomer, reply)) {
            refuse(reply, "the node that was asked does not lead meta");
          }
        }
        case ClusterRequest other -> throw new IllegalStateException(other + " in the join queue");
      }
    }
  }

  private boolean register(NodeJoined newcomer, Reply reply) {
    Optional<RaftReplica> meta =
        local.replicaOfShard(ShardDescriptor.META).filter(RaftReplica::leads);
    if (meta.isEmpty()) {
      return false;
    }
    var write =
        new PendingWrite(
            MetaJson.encode(newcomer),
            PendingWrite.DiskSpace.FREED,
            clock.nanos() + COMMIT_NANOS,
            _ -> answer(newcomer, reply));
    if (!meta.get().offer(write)) {
      refuse(reply, "the leader of meta has too much to do");
    }
    return true;
  }

  /** The map decides, however the write has ended: a node that is in it has joined. */
  private void answer(NodeJoined newcomer, Reply reply) {
    Optional<ClusterState> with =
        map.state()
            .filter(
                state ->
                    state
                        .node(newcomer.node())
                        .filter(node -> node.boot() >= newcomer.boot())
                        .isPresent());
    if (with.isPresent()) {
      reply.send(new JoinResponse.Joined(with.get()).encode());
    } else if (isRemoved(newcomer.node())) {
      refuse(
          reply,
          "node " + PeerIdentity.name(newcomer.node()) + " was removed, and may join as a new one");
    } else {
      refuse(reply, "meta's group did not commit it in time");
    }
  }

  private boolean isRemoved(long node) {
    return map.state().filter(state -> state.removedNodes().contains(node)).isPresent();
  }

  private void forward(NodeJoined newcomer, Reply reply) {
    if (map.state().isEmpty()) {
      refuse(reply, "it belongs to no cluster itself yet");
      return;
    }
    OptionalLong leader = leader();
    if (leader.isEmpty()) {
      refuse(reply, "no leader of meta is known: a majority of its voters must be running");
      return;
    }
    peers.request(
        leader.getAsLong(),
        new ClusterRequest.ForwardedJoin(newcomer).encode(),
        peerResponse -> {
          if (peerResponse instanceof PeerResponse.Replied(byte[] joinResponse)) {
            reply.send(joinResponse);
          } else {
            refuse(reply, "the leader of meta was not reached");
          }
        });
  }

  /**
   * The leader that this node's replica of meta knows; without a replica, the nodes of meta's
   * voters in turn.
   */
  private OptionalLong leader() {
    Optional<RaftReplica> meta = local.replicaOfShard(ShardDescriptor.META);
    if (meta.isPresent()) {
      long leader = meta.get().leader();
      return leader == HardState.NOBODY ? OptionalLong.empty() : map.nodeOf(leader);
    }
    List<Long> voters =
        map.shard(ShardDescriptor.META).map(ShardDescriptor::votingNodes).orElse(List.of());
    return voters.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(voters.get(Math.floorMod(turn++, voters.size())));
  }

  private static void refuse(Reply reply, String why) {
    reply.send(new JoinResponse.Refused(why).encode());
  }
}
