package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerAdmissionVoters;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerNetwork;
import java.util.List;
import java.util.function.Consumer;

/**
 * Applies each newer map to the node's connections: whether the cluster has removed this node, the
 * addresses of the others, and which nodes must not connect any more.
 */
record ClusterMapListener(PeerIdentity self, Termination termination, PeerNetwork peers)
    implements Consumer<ClusterState> {

  @Override
  public void accept(ClusterState state) {
    peers.setAdmissionVoters(admissionVoters(state));
    if (state.removedNodes().contains(self.node())) {
      peers.suspendAsRemoved("the cluster has removed node " + PeerIdentity.name(self.node()));
    } else if (state.node(self.node()).filter(node -> node.boot() >= self.boot()).isPresent()) {
      termination.acknowledged();
    }
    peers.setRemovedNodes(state.removedNodes());
    List<NodeInfo> admitted =
        state.nodes().stream().filter(node -> !state.removedNodes().contains(node.id())).toList();
    for (NodeInfo node : admitted) {
      PeerAddress.parse(node.address()).ifPresent(address -> peers.setAddress(node.id(), address));
      peers.expectBoot(node.id(), node.boot());
    }
    peers.keepOnly(admitted.stream().map(NodeInfo::id).toList());
  }

  static PeerAdmissionVoters admissionVoters(ClusterState state) {
    List<Long> nodes = state.nodes().stream().map(NodeInfo::id).toList();
    return new PeerAdmissionVoters(
        state.shard(ShardDescriptor.META).map(ShardDescriptor::votingNodes).orElse(List.of()),
        nodes,
        nodes.stream().filter(node -> !state.isEmpty(node)).toList());
  }
}
