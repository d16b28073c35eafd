package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.peer.SuspensionStore;

/** Learns from other nodes and the cluster map whether this node may still take part. */
public interface Termination extends SuspensionStore {

  /** The cluster takes this run of the node for a member. */
  void acknowledged();

  /** The node's disk is an old copy and must never be used again. */
  void outdated(String because);

  /** The node has withdrawn, because its own disk has proved to be an old copy. */
  void lostWrites(String because);

  /** The cluster has removed this node. */
  void removed(String because);

  /** The cluster has agreed that this node, whose log is damaged, joins as a new one. */
  void givenUp();
}
