package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.raft.LogPosition;

/**
 * The fact that a replica needs the keys of another replica on its node, because it has not yet
 * copied them durably into its own files. The log keeps this fact with the base of the replica that
 * needs the keys.
 *
 * @param source the parent of a split, or the donor of a merge
 * @param sourceIndex the split or the freeze in the source's log. The keys don't change after it
 * @param ownIndex the entry of the replica's own log with which it takes over the keys
 */
public record Dependency(long source, long sourceIndex, long ownIndex) {

  /** The child of a split has the keys from the beginning of its log. */
  public static Dependency onParent(LogBase.Parent parent) {
    return new Dependency(parent.replica(), parent.index(), LogPosition.FOUNDING.index());
  }

  /**
   * Whether the source is a parent. A parent no longer owns the keys, so its snapshots lack them. A
   * donor keeps its keys until it is deleted.
   */
  public boolean isOnParent() {
    return ownIndex == LogPosition.FOUNDING.index();
  }
}
