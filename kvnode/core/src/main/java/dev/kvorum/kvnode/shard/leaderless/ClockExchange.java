package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.shard.route.MessageDispatcher;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Asks the nodes with leaderless replicas for the times of their {@link VersionClock}s. Where
 * versions are ahead of the date, a node that takes part in no write would otherwise fall behind,
 * and its next write with {@code w=one} would lose against earlier ones. {@link JournalFollower}
 * runs it.
 */
final class ClockExchange {

  private static final long INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long RETRY_NANOS = Duration.ofMillis(500).toNanos();

  /** The request for a key's version has the time in its answer, in all releases. */
  private static final List<byte[]> ANY_KEY = List.of(new byte[] {'-'});

  /**
   * @param connection how often the node had connected when it was asked
   */
  private record Asked(int connection, long againNanos) {}

  private final CoordinatorContext context;
  private final MessageDispatcher connections;
  private final Map<Long, Asked> asked = new ConcurrentHashMap<>();

  ClockExchange(CoordinatorContext context, MessageDispatcher connections) {
    this.context = context;
    this.connections = connections;
  }

  /** Waits for no answer. */
  void askDueNodes(ClusterState state) {
    long now = context.node().clock().nanos();
    asked.keySet().retainAll(connections.reachable());
    for (NodeInfo node : state.nodes()) {
      if (isDue(node.id(), now)) {
        ask(node.id(), state, now);
      }
    }
  }

  private boolean isDue(long node, long now) {
    Asked last = asked.get(node);
    return node != context.node().self()
        && connections.reachable().contains(node)
        && (last == null
            || last.connection() != connections.timesConnected(node)
            || now - last.againNanos() >= 0);
  }

  private void ask(long node, ClusterState state, long now) {
    int connection = connections.timesConnected(node);
    asked.put(node, new Asked(connection, now + INTERVAL_NANOS));
    Consumer<ReplicaReply> end =
        reply -> {
          if (reply instanceof ReplicaReply.Found found) {
            context.versions().observe(found.time());
          } else {
            asked.put(node, new Asked(connection, now + RETRY_NANOS));
          }
        };
    state.shards().stream()
        .filter(shard -> shard.placeOn(node).isPresent() && state.isLeaderless(shard))
        .filter(shard -> shard.settings().isOpen())
        .findFirst()
        .map(shard -> new ReplicaRequest.GetVersions(shard.id(), shard.epoch(), 1, ANY_KEY))
        .ifPresent(
            request ->
                context.calls().send(node, request, now + CoordinatorContext.ATTEMPT_NANOS, end));
  }
}
