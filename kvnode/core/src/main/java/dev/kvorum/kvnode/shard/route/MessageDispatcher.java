package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.peer.PeerEvents;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.shard.replica.NodeLiveness;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Delivers each message from another node to the replica that it names, and tells all replicas when
 * a connection breaks.
 */
public final class MessageDispatcher implements PeerEvents {

  private final LocalShards local;
  private final NodeLiveness nodeLiveness;
  private final Consumer<String> outdated;
  private final Consumer<String> removed;
  private final Set<Long> reachable = ConcurrentHashMap.newKeySet();
  private final Map<Long, Integer> timesConnected = new ConcurrentHashMap<>();

  /**
   * @param outdated gets the reason why this node's disk must never be used again; must return at
   *     once
   * @param removed gets the reason why this node is no longer in the cluster; must return at once
   */
  public MessageDispatcher(
      LocalShards local,
      NodeLiveness nodeLiveness,
      Consumer<String> outdated,
      Consumer<String> removed) {
    this.local = local;
    this.nodeLiveness = nodeLiveness;
    this.outdated = outdated;
    this.removed = removed;
  }

  /** A live view of the nodes that this one has a connection to. */
  public Set<Long> reachable() {
    return reachable;
  }

  /** How often a node was connected since the start of this one. */
  public int timesConnected(long node) {
    return timesConnected.getOrDefault(node, 0);
  }

  /** These nodes never connect again. */
  public void forget(List<Long> removedNodes) {
    timesConnected.keySet().removeIf(removedNodes::contains);
    local.returningPeers().forget(removedNodes);
  }

  @Override
  public void received(long node, List<Message> messages) {
    nodeLiveness.heard(node);
    for (Message message : messages) {
      if (asksForVote(message) && local.returningPeers().refusesToElect(node)) {
        continue;
      }
      // Nothing answers for a replica that is not here (safety rule 2).
      local.replica(message.route().to()).ifPresent(replica -> replica.deliver(message));
    }
  }

  private static boolean asksForVote(Message message) {
    return message instanceof Message.PreVote || message instanceof Message.Vote;
  }

  @Override
  public void pulsed(long node) {
    local.returningPeers().pulsed(node);
    nodeLiveness.heard(node);
  }

  @Override
  public void opened(long node) {
    timesConnected.merge(node, 1, Integer::sum);
    reachable.add(node);
  }

  @Override
  public void closed(long node) {
    reachable.remove(node);
    local.replicas().forEach(replica -> replica.disconnected(node));
  }

  /**
   * The node's replicas have lost their leaderships and their messages in flight, even if no
   * connection was seen to break (safety rule 6). The node itself registers its start in meta.
   */
  @Override
  public void booted(long node, long boot) {
    local.returningPeers().restarted(node);
    local.replicas().forEach(replica -> replica.disconnected(node));
  }

  @Override
  public void outdated(String because) {
    outdated.accept(because);
  }

  @Override
  public void removed(String because) {
    removed.accept(because);
  }
}
