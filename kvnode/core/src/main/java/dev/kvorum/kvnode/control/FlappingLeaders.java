package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.meta.balance.ClusterObservation.NodeSeen;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ShardSeen;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that lost a leadership soon after they were given it, though they stayed reachable: as
 * a node with a slow disk hands it over. They get none for a while. Otherwise the leadership goes
 * back and forth, and writes wait each time.
 */
final class FlappingLeaders {

  private static final long BACKOFF_NANOS = Duration.ofMinutes(1).toNanos();

  private record Given(long node, long atNanos, boolean hasLed) {}

  private final Map<Long, Given> byShard = new HashMap<>();
  private final Map<Long, Long> lostAtNanos = new HashMap<>();

  void forget() {
    byShard.clear();
    lostAtNanos.clear();
  }

  /** A transfer was asked for. */
  void recordTransfer(long shard, long node, long now) {
    byShard.put(shard, new Given(node, now, false));
  }

  /** To be called with each observation. */
  Set<Long> nodes(Map<Long, ShardSeen> shards, Map<Long, NodeSeen> nodes, long now) {
    byShard
        .values()
        .removeIf(
            given ->
                now - given.atNanos() >= BACKOFF_NANOS || !isReachable(nodes.get(given.node())));
    Map.copyOf(byShard).forEach((shard, given) -> check(shard, given, shards.get(shard), now));
    lostAtNanos.values().removeIf(at -> now - at >= BACKOFF_NANOS);
    return Set.copyOf(lostAtNanos.keySet());
  }

  private void check(long shard, Given given, @Nullable ShardSeen seen, long now) {
    if (seen == null) {
      return;
    }
    if (seen.leader() == given.node()) {
      byShard.put(shard, new Given(given.node(), given.atNanos(), true));
    } else if (given.hasLed()) {
      byShard.remove(shard);
      lostAtNanos.put(given.node(), now);
    }
  }

  private static boolean isReachable(@Nullable NodeSeen node) {
    return node != null && node.reachable();
  }
}
