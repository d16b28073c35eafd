package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import dev.kvorum.kvnode.shard.machine.entry.TimeCommand;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.Parallel;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Sends an administrator's decision about long outages to all shards. A shard without an undecided
 * outage ignores it.
 *
 * @param threads runs each task on a virtual thread of its own
 */
public record OutageRequests(ClusterMap map, Sender sender, Clock clock, Executor threads) {

  @FunctionalInterface
  public interface Sender {
    /** The outcome is {@link Outcome.Replaced} if the shard has applied the decision. */
    Outcome.OfWrite send(long shard, TimeCommand.Decision decision, long deadlineNanos);
  }

  private record Owner(long shard, HashRange range) {
    static Owner of(ShardDescriptor shard) {
      return new Owner(shard.id(), shard.range());
    }
  }

  /**
   * Whether decisions concern a shard. A dropped keyspace keeps its outages until it is opened
   * again.
   */
  public static boolean concern(ClusterState state, ShardDescriptor shard) {
    boolean hasKeys =
        switch (shard.phase()) {
          case PLANNED, ACTIVE, FROZEN -> true;
          case FOUNDING, ABSORBED, LOST, REPLACING -> false;
        };
    return hasKeys
        && !shard.isMeta()
        && state
            .keyspace(shard.keyspace())
            .filter(keyspace -> !keyspace.isLeaderless() && keyspace.settings().isOpen())
            .isPresent();
  }

  /**
   * Blocks for some seconds at most, and returns the shards that have not confirmed the decision. A
   * confirmation holds only for the range that the shard had before: a split or a merge may have
   * carried an undecided outage to another shard meanwhile.
   */
  public List<Long> decide(TimeCommand.Decision decision) {
    long deadline = clock.nanos() + ClusterControl.TIMEOUT_NANOS;
    List<ShardDescriptor> active =
        shards().filter(shard -> shard.phase() == ShardPhase.ACTIVE).toList();
    Set<Owner> confirmed =
        Parallel.map(active, shard -> confirmation(shard, decision, deadline), threads).stream()
            .flatMap(Optional::stream)
            .collect(Collectors.toSet());
    return shards()
        .filter(shard -> !confirmed.contains(Owner.of(shard)))
        .map(ShardDescriptor::id)
        .toList();
  }

  private Optional<Owner> confirmation(
      ShardDescriptor shard, TimeCommand.Decision decision, long deadline) {
    return sender.send(shard.id(), decision, deadline) instanceof Outcome.Replaced
        ? Optional.of(Owner.of(shard))
        : Optional.empty();
  }

  private Stream<ShardDescriptor> shards() {
    ClusterState state = map.state().orElseThrow();
    return state.shards().stream().filter(shard -> concern(state, shard));
  }
}
