package dev.kvorum.kvnode.sim.world;

import dev.kvorum.kvnode.peer.PeerRefusal;
import dev.kvorum.kvnode.peer.Reply;
import dev.kvorum.kvnode.raft.Message;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The port at which other nodes reach a machine. What arrives goes to the process that runs now,
 * and waits while that process is paused.
 */
public final class SimPeerPort {

  private final SimNode node;

  SimPeerPort(SimNode node) {
    this.node = node;
  }

  void receive(SimNode from, Message message) {
    node.whenAwake(
        running -> {
          node.shardTimeChecker().received(from, message);
          running.receive(from.id(), message);
        });
  }

  /** A request of another node. Only this run of the node may answer it. */
  void receive(SimNode from, byte[] request, Reply reply) {
    node.whenAwake(running -> running.receive(from.id(), request, reply));
  }

  /** A request on a connection of its own, from a node that may belong to no cluster. */
  void receiveJoinRequest(
      SimNode from, long sender, byte[] payload, Consumer<String> refused, Reply reply) {
    node.whenAwake(
        running ->
            from.process()
                .ifPresent(
                    newcomer ->
                        running.receiveJoinRequest(newcomer, sender, payload, refused, reply)));
  }

  void pulse(SimNode from) {
    node.whenAwake(
        running -> {
          node.shardTimeChecker().heard(from);
          running.pulsed(from.id());
        });
  }

  /** A message for another replica arrives here, as after nodes have swapped addresses. */
  void receiveStray(Message message) {
    node.whenAwake(
        running -> {
          node.shardTimeChecker().receivedStray(message);
          running.receiveStray(message);
        });
  }

  /** Whether this node's process and another accept each other; true if the other doesn't run. */
  boolean connectsTo(SimNode other) {
    return !node.isSuspended()
        && (node.process().isEmpty()
            || other.process().isEmpty()
            || hasAddressOf(other) && node.process().get().connectsTo(other.process().get()));
  }

  /** A real node forgets the addresses of removed nodes, so these can't refuse it. */
  boolean hasAddressOf(SimNode other) {
    return node.map().stream().noneMatch(map -> map.removedNodes().contains(other.id()));
  }

  boolean isConnectedWith(SimNode other) {
    return node.process().orElseThrow().connections().with(other.id()).isPresent();
  }

  void disconnected(SimNode other) {
    node.whenAwake(running -> running.disconnected(other.id()));
  }

  /** An impostor at another node's address refuses this one, which has no connection there. */
  public void refusedAt(SimNode other, PeerRefusal peerRefusal) {
    node.process().ifPresent(running -> running.connections().broke(other.id()));
    node.process()
        .filter(running -> !running.isSuspended())
        .ifPresent(running -> running.admission().refusedAt(other.id(), peerRefusal));
  }

  /** An impostor connects in the name of another node. */
  public void receiveForgedHello(SimNode as) {
    node.process()
        .ifPresent(
            running ->
                as.process()
                    .ifPresent(other -> running.admission().receiveForgedHello(other.admission())));
  }

  /** Answers whether this node would admit another; no answer if one of them doesn't run. */
  void checkAdmission(SimNode newcomer, Consumer<Optional<PeerRefusal>> answer) {
    node.whenAwake(
        running ->
            newcomer
                .process()
                .ifPresent(
                    asking -> answer.accept(running.admission().refusal(asking.admission()))));
  }
}
