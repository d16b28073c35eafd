package dev.kvorum.kvnode.peer;

import dev.kvorum.kvnode.raft.Message;
import java.util.List;

/**
 * Callbacks from lanes to the layers above. They run on the lanes' threads, so they must only hand
 * over and never block.
 */
public interface PeerEvents {

  /** Messages arrived together, in the order in which they were written. */
  void received(long node, List<Message> messages);

  /** A node has sent a sign that it is up; see {@link Peers#pulse}. */
  void pulsed(long node);

  /**
   * A lane is open: messages to this node are sent from now on. Alternates with {@link #closed}, in
   * order for each node.
   */
  void opened(long node);

  /**
   * Messages to this node are dropped until {@link #opened}. May make a follower campaign earlier,
   * never grant a vote earlier (safety rule 4).
   */
  void closed(long node);

  /**
   * A node has shown a higher boot counter than before, so it has restarted. The counter must be
   * remembered (safety rule 3).
   */
  void booted(long node, long boot);

  /**
   * Enough nodes for a majority of meta's voters have seen later boots of this one: its disk is an
   * old copy, and must never act again (safety rule 3).
   */
  void outdated(String because);

  /** This node was removed from the cluster, as the same number of nodes confirm. */
  void removed(String because);
}
