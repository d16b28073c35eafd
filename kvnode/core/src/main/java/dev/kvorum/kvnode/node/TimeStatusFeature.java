package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.control.OutageRequests;
import dev.kvorum.kvnode.health.DateMonitor;
import dev.kvorum.kvnode.health.TimeStatus;
import dev.kvorum.kvnode.health.TimeStatus.CountedOutage;
import dev.kvorum.kvnode.health.TimeStatus.ShardOutage;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.time.TimeGap;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects this node's {@link TimeStatus}, and logs each outage that counts or awaits a decision.
 */
final class TimeStatusFeature implements NodeFeature {
  private static final long CHECK_NANOS = Duration.ofSeconds(1).toNanos();

  /** A new leader logs so recent an outage too, because the leader before it may not have. */
  private static final long RECENT_MILLIS = Duration.ofMinutes(1).toMillis();

  private final NodeServices node;
  private final DateMonitor dates;
  private long nextCheck;
  private Set<Long> loggedShards = Set.of();
  private Set<CountedOutage> loggedOutages = Set.of();

  TimeStatusFeature(NodeServices node) {
    this.node = node;
    dates = new DateMonitor(node.clock(), node.events());
    nextCheck = node.clock().nanos();
  }

  @Override
  public void tick(long now) {
    if (now - nextCheck < 0) {
      return;
    }
    nextCheck = now + CHECK_NANOS;
    dates.check(node.map().state().map(state -> state.nodes().size()).orElse(0));
    List<ShardOutage> undecided = status().undecided();
    undecided.stream()
        .filter(outage -> !loggedShards.contains(outage.shard()))
        .forEach(outage -> node.events().outageUndecided(outage.shard(), outage.millis()));
    loggedShards = undecided.stream().map(ShardOutage::shard).collect(Collectors.toSet());
    logCountedOutages();
  }

  private void logCountedOutages() {
    List<CountedOutage> recent =
        leaders()
            .flatMap(leader -> counted(leader, leader.machine().stampMillis() - RECENT_MILLIS))
            .distinct()
            .toList();
    recent.stream()
        .filter(outage -> !loggedOutages.contains(outage))
        .forEach(
            outage ->
                node.events().outageCounted(outage.shard(), outage.fromMillis(), outage.millis()));
    loggedOutages = Set.copyOf(recent);
  }

  /** Any thread. Only leaders report outages, because a follower may not have a decision yet. */
  TimeStatus status() {
    return new TimeStatus(
        dates.ownDate(),
        leaders().flatMap(this::outagesOf).toList(),
        leaders()
            .flatMap(leader -> counted(leader, Long.MIN_VALUE).reduce((_, later) -> later).stream())
            .toList());
  }

  private Stream<RaftReplica> leaders() {
    return node.local().replicas().stream().filter(RaftReplica::leads);
  }

  /** The outages that a shard has counted from a stamp on. */
  private static Stream<CountedOutage> counted(RaftReplica replica, long stampMillis) {
    return replica.machine().keyValues().stream()
        .flatMap(machine -> machine.time().counted().stream())
        .filter(outage -> outage.stampMillis() >= stampMillis)
        .map(
            outage -> new CountedOutage(replica.shard(), outage.fromDateMillis(), outage.millis()));
  }

  private Stream<ShardOutage> outagesOf(RaftReplica replica) {
    if (!(replica.machine() instanceof KeyValueMachine machine)
        || machine.time().gaps().isEmpty()
        || !takesDecisions(replica.shard())) {
      return Stream.empty();
    }
    return machine.time().gaps().stream()
        .filter(gap -> gap.phase() != TimeGap.Phase.UNMEASURED)
        .map(
            gap ->
                new ShardOutage(
                    replica.shard(),
                    gap.fromDateMillis(),
                    gap.millis(),
                    gap.phase() == TimeGap.Phase.COUNTING,
                    gap.stepBack().millis()));
  }

  private boolean takesDecisions(long shard) {
    return node.map()
        .state()
        .flatMap(state -> state.shard(shard).filter(found -> OutageRequests.concern(state, found)))
        .isPresent();
  }
}
