package dev.kvorum.client;

/** How new the result of a read is. */
public enum Consistency {
  /** As new as each write that was acknowledged before the read began. This is the default. */
  LINEARIZABLE,
  /** The same as long as the nodes' clocks run at about the same speed, and faster. */
  LEASE,
  /** What the node has that gets the request. {@link Option#maxStaleness} limits its age. */
  STALE
}
