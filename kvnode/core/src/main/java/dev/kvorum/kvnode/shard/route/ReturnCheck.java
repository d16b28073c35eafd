package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * A majority of a shard's replicas needs no other node to serve. If their nodes were away together,
 * they wouldn't notice that the shard was fenced meanwhile (safety rule D4). So after a start or an
 * absence, requests wait until meta has answered, or for some seconds: shards also serve while meta
 * has no majority. Thread-safe.
 */
public final class ReturnCheck {
  private static final long WAIT_NANOS_MAX = Duration.ofSeconds(5).toNanos();

  /** Shorter than the default timeout, so that a request with it is late at worst. */
  private static final long WAIT_NANOS_MAX_WITH_OTHER_VOTERS = Duration.ofSeconds(2).toNanos();

  private static final long ATTEMPT_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long RETRY_NANOS = Duration.ofMillis(10).toNanos();
  private final NodeContext node;
  private final Executor threads;
  private final AtomicBoolean isAsking = new AtomicBoolean();

  /** How long requests wait, for each keyspace with a shard that meta could fence unnoticed. */
  private volatile Map<String, Long> waitNanosMax = Map.of();

  private volatile long confirmedNanos;

  /** Created before the node has a map. */
  public ReturnCheck(NodeContext node, Executor threads) {
    this.node = node;
    this.threads = threads;
    confirmedNanos = node.clock().nanos() - WAIT_NANOS_MAX;
    node.map().addListener(this::follow);
  }

  private void follow(ClusterState state) {
    List<Long> ofMeta = state.shard(ShardDescriptor.META).orElseThrow().votingNodes();
    // Leaderless keyspaces promise to serve without other nodes.
    waitNanosMax =
        state.shards().stream()
            .filter(shard -> isAlone(shard) || !state.isLeaderless(shard))
            .filter(shard -> mayBeFencedUnnoticed(node.self(), shard.votingNodes(), ofMeta))
            .collect(
                Collectors.toMap(
                    ShardDescriptor::keyspace,
                    shard -> isAlone(shard) ? WAIT_NANOS_MAX : WAIT_NANOS_MAX_WITH_OTHER_VOTERS,
                    Math::max));
  }

  private static boolean isAlone(ShardDescriptor shard) {
    return shard.voters().size() == 1;
  }

  /**
   * Whether a majority of a shard's voters, with this node among them, can be away while meta still
   * has its majority. With five nodes, two of a shard's three voters can, as meta needs only the
   * three other nodes. With three nodes they can't, so no request waits there.
   */
  static boolean mayBeFencedUnnoticed(long self, List<Long> voters, List<Long> ofMeta) {
    long awayOfMeta =
        voters.stream()
            .sorted(
                Comparator.<Long, Boolean>comparing(voter -> voter != self)
                    .thenComparing(ofMeta::contains))
            .limit(voters.size() / 2 + 1)
            .filter(ofMeta::contains)
            .count();
    return voters.contains(self) && ofMeta.size() - awayOfMeta > ofMeta.size() / 2;
  }

  /**
   * Whether a request of another node for this shard may be served. If not, meta is asked
   * meanwhile, and the other node tries again.
   */
  public boolean admitsForwarded(long shard) {
    if (waitNanosMax.isEmpty()) {
      return true;
    }
    Optional<String> due =
        node.map().shard(shard).map(ShardDescriptor::keyspace).filter(this::isDue);
    if (due.isPresent() && isAsking.compareAndSet(false, true)) {
      threads.execute(() -> ask(due.get()));
    }
    return due.isEmpty();
  }

  private void ask(String keyspace) {
    try {
      await(keyspace, node.clock().nanos() + WAIT_NANOS_MAX);
    } finally {
      isAsking.set(false);
    }
  }

  private boolean isDue(String keyspace) {
    Long waitNanos = waitNanosMax.get(keyspace);
    if (waitNanos == null) {
      return false;
    }
    OptionalLong returned = node.clock().away().returnNanos();
    return returned.isPresent()
        && confirmedNanos - returned.getAsLong() < 0
        && node.clock().nanos() - returned.getAsLong() < waitNanos;
  }

  /** Returns false if the deadline comes first. */
  public boolean await(String keyspace, long deadlineNanos) {
    while (isDue(keyspace)) {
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
}
