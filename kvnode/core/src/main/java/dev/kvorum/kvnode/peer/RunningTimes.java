package dev.kvorum.kvnode.peer;

import dev.kvorum.kvnode.log.PeerTimes;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The running times that this node shows to the others, and those that they have shown to it. By
 * these a node recognizes an old copy of another node's disk (safety rule 3). Thread-safe.
 */
public final class RunningTimes {

  private final Map<Long, PeerTimes> byNode = new ConcurrentHashMap<>();

  /** {@link PeerTimes#NONE} for a node with which this one has exchanged no running time. */
  public PeerTimes with(long node) {
    return byNode.getOrDefault(node, PeerTimes.NONE);
  }

  /** Takes the times that are on this node's disk. No other time of this node is ever shown. */
  public void saved(Map<Long, PeerTimes> times) {
    times.forEach((node, saved) -> byNode.merge(node, saved, PeerTimes::max));
  }

  public void saw(long node, long seconds) {
    byNode.merge(node, new PeerTimes(0, seconds), PeerTimes::max);
  }

  public void forget(Collection<Long> removedNodes) {
    byNode.keySet().removeIf(removedNodes::contains);
  }
}
