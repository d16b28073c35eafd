package dev.kvorum.kvnode.peer;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.UUID;

/**
 * This node's connections to the others, and the admission checks in both directions: TCP in
 * production, a simulated network in the simulation.
 */
public interface PeerNetwork extends Peers, AddressBook, JoinTransport {

  /**
   * Accepts connections from now on, and lets a suspended node poll the others. To be called once,
   * after this node has read from its disk its feature level, its running times, whether it is
   * suspended, and the cluster map if it has one. Otherwise a suspended node would show others its
   * new boot too early, and removed nodes would be let in.
   */
  void accept();

  /** This node's disk belongs to a cluster from now on: lanes may open. */
  void join(UUID cluster);

  /** Stores suspensions on disk from now on. To be called before any address is set. */
  void useSuspensionStore(SuspensionStore where);

  /** The nodes that decide whether this node may take part. */
  void setAdmissionVoters(PeerAdmissionVoters now);

  /** Ids of removed nodes, which are refused with that reason (safety rule 2). */
  void setRemovedNodes(Collection<Long> removed);

  /**
   * Refuses nodes that don't support this feature level, and closes the connections with them. When
   * this returns, none of them can send anything more.
   */
  void requireLevel(int level);

  /**
   * The newest feature level that a node supports, this one or another; empty while it isn't
   * connected.
   */
  OptionalInt level(long node);

  /** The same for the nodes that this one has refused for their level in the last seconds. */
  Map<Long, Integer> refusedLevels();

  /**
   * A boot counter that the cluster remembers: an older one of that node is refused (safety rule
   * 3).
   */
  void expectBoot(long node, long boot);

  /** The running times that this node and the others show each other (safety rule 3). */
  RunningTimes runningTimes();

  /**
   * A node has answered a ping.
   *
   * @param runningSeconds the running time that it has shown
   */
  void answered(long node, long runningSeconds);

  /** The copies of other nodes' disks that this node has refused lately. */
  List<RefusedCopy> refusedCopies();

  /** This node knows that its disk is an old copy: suspends it for good. */
  void withdraw();

  /** The cluster map says that this node was removed: suspends it and asks the other nodes. */
  void suspendAsRemoved(String because);

  /**
   * Whether another node has refused this one for good, and no majority has let it in since. A
   * suspended node must not answer requests.
   */
  boolean isSuspended();
}
