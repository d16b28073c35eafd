package dev.kvorum.kvnode.meta.nodes;

/**
 * The state of a node in the cluster. An operator drains a node, while death is observed: so a
 * drained node that dies and comes back is still to be drained.
 */
public enum NodeState {
  /** Takes replicas. */
  MEMBER,
  /** Is to be emptied, and gets nothing new. */
  DRAINING,
  /** Silent for longer than the set delay: its replicas are to be replaced. */
  DEAD,
  /** Dead, and to be emptied. */
  DEAD_DRAINING;

  /** Whether replicas may be placed there. */
  public boolean isUsable() {
    return this == MEMBER;
  }

  public boolean isDead() {
    return this == DEAD || this == DEAD_DRAINING;
  }

  public boolean isDraining() {
    return this == DRAINING || this == DEAD_DRAINING;
  }

  public NodeState drained() {
    return isDead() ? DEAD_DRAINING : DRAINING;
  }

  public NodeState undrained() {
    return isDead() ? DEAD : MEMBER;
  }

  public NodeState died() {
    return isDraining() ? DEAD_DRAINING : DEAD;
  }

  public NodeState revived() {
    return isDraining() ? DRAINING : MEMBER;
  }
}
