package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The nodes that have started lately, as seen by this coordinator: a new one takes all nodes that
 * it finds for old ones.
 */
final class RecentStarts {

  /** A node that is younger still compiles its code, and answers late. */
  private static final long YOUNG_NANOS = Duration.ofSeconds(20).toNanos();

  private final Map<Long, Long> boots = new HashMap<>();
  private final Map<Long, Long> begunAtNanos = new HashMap<>();

  void forget() {
    boots.clear();
    begunAtNanos.clear();
  }

  /** To be called regularly: it compares boot counters with those of the last call. */
  Set<Long> recentlyStarted(List<NodeInfo> nodes, long now) {
    boolean isFirstCall = boots.isEmpty();
    for (NodeInfo node : nodes) {
      Long before = boots.put(node.id(), node.boot());
      if (before == null ? !isFirstCall : before != node.boot()) {
        begunAtNanos.put(node.id(), now);
      }
    }
    List<Long> there = nodes.stream().map(NodeInfo::id).toList();
    boots.keySet().retainAll(there);
    begunAtNanos.keySet().retainAll(there);
    begunAtNanos.values().removeIf(begun -> now - begun >= YOUNG_NANOS);
    return Set.copyOf(begunAtNanos.keySet());
  }
}
