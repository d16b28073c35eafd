package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.ShardDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A shard's only replica needs no other node to serve, and so wouldn't notice that it was fenced
 * while its node was away (safety rule D4). So after a start or a pause its requests wait until
 * meta has answered, or for some seconds: it also serves while meta has no majority. Thread-safe.
 */
public final class ReturnCheck {
  private static final long PAUSE_NANOS_MIN = Duration.ofSeconds(2).toNanos();
  private static final long WAIT_NANOS_MAX = Duration.ofSeconds(5).toNanos();
  private static final long ATTEMPT_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long RETRY_NANOS = Duration.ofMillis(10).toNanos();
  private final NodeContext node;

  /** Those with a shard whose only voter is here. */
  private volatile Set<String> keyspaces = Set.of();

  private volatile long tickNanos;
  private volatile long returnNanos;
  private volatile long confirmedNanos;

  /** Created before the node has a map. */
  public ReturnCheck(NodeContext node) {
    this.node = node;
    tickNanos = node.clock().nanos() - PAUSE_NANOS_MIN;
    confirmedNanos = tickNanos;
    node.map().addListener(this::follow);
  }

  private void follow(ClusterState state) {
    List<Long> alone = List.of(node.self());
    Predicate<ShardDescriptor> votesAlone = shard -> shard.votingNodes().equals(alone);
    keyspaces =
        state.shard(ShardDescriptor.META).filter(votesAlone).isPresent()
            ? Set.of()
            : state.shards().stream()
                .filter(votesAlone)
                .map(ShardDescriptor::keyspace)
                .collect(Collectors.toSet());
  }

  public void tick(long now) {
    if (now - tickNanos >= PAUSE_NANOS_MIN) {
      returnNanos = now;
    }
    tickNanos = now;
  }

  /** Returns false if the deadline comes first. */
  public boolean await(String keyspace, long deadlineNanos) {
    while (keyspaces.contains(keyspace) && isDue(node.clock().nanos())) {
      long now = node.clock().nanos();
      if (now - deadlineNanos >= 0) {
        return false;
      }
      if (node.local().refreshMap(now + Math.min(ATTEMPT_NANOS, deadlineNanos - now))) {
        confirmedNanos = now;
        break;
      }
      node.clock().sleepNanos(this, RETRY_NANOS);
    }
    return true;
  }

  /** After a pause, a request may run before the next tick. */
  private boolean isDue(long now) {
    return now - tickNanos >= PAUSE_NANOS_MIN
        || confirmedNanos - returnNanos < 0 && now - returnNanos < WAIT_NANOS_MAX;
  }
}
