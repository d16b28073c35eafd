package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.entry.ChildShard;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.route.LocalShards;
import dev.kvorum.kvnode.shard.route.NodeContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Proposes the step that meta asks of a shard to the shard's own log, on the node of the shard's
 * leader. Each step carries its epoch, and the log ignores one that the shard is past (safety rule
 * 16). So a step may be proposed by an old leader, by one with an old map, or twice.
 */
final class ShardReconciler {

  /** A step that was proposed may be lost with its leader. */
  private static final long AGAIN_NANOS = Duration.ofMillis(200).toNanos();

  private final ClusterMap map;
  private final LocalShards local;
  private final Map<Long, Proposed> proposed = new HashMap<>();
  private long version = -1;
  private List<ShardDescriptor> asked = List.of();

  /** The successors that get the keys of a survivor. */
  private List<Long> filled = List.of();

  private record Proposed(long epoch, long atNanos) {}

  ShardReconciler(NodeContext nodeContext) {
    map = nodeContext.map();
    local = nodeContext.local();
  }

  /** On the replica thread, at every tick. */
  void tick(long now) {
    map.state().ifPresent(this::follow);
    for (ShardDescriptor shard : asked) {
      local
          .replicaOfShard(shard.id())
          .filter(RaftReplica::leads)
          .ifPresent(replica -> ask(replica, shard, now));
    }
  }

  private void follow(ClusterState state) {
    if (state.version() != version) {
      version = state.version();
      asked = state.shards().stream().filter(shard -> !shard.isSettled()).toList();
      filled =
          asked.stream()
              .filter(shard -> state.sourceOfSuccessor(shard).isPresent())
              .map(ShardDescriptor::id)
              .toList();
      proposed.keySet().removeIf(shard -> asked.stream().noneMatch(each -> each.id() == shard));
    }
  }

  private void ask(RaftReplica replica, ShardDescriptor shard, long now) {
    switch (shard.change()) {
      case ShardChange.None _ -> {}
      case ShardChange.Learn _, ShardChange.Promote _, ShardChange.Leave _ -> {
        if (replica.status().members().epoch() < shard.epoch()) {
          replica.changeMembership(shard.membership());
        }
      }
      case ShardChange.Split(long _, long child) ->
          map.shard(child).ifPresent(to -> propose(replica, shard, split(shard.epoch(), to), now));
      case ShardChange.Freeze(long operation) ->
          propose(replica, shard, new ShardCommand.Freeze(shard.epoch(), operation), now);
      case ShardChange.Unfreeze _ ->
          propose(replica, shard, new ShardCommand.Unfreeze(shard.epoch()), now);
      case ShardChange.Absorb(long _, long donor, long frozenIndex) ->
          map.shard(donor)
              .ifPresent(
                  from ->
                      propose(
                          replica,
                          shard,
                          new ShardCommand.Absorb(shard.epoch(), donor, from.range(), frozenIndex),
                          now));
      case ShardChange.Configure _ -> {
        if (!awaitsKeys(replica)) {
          propose(replica, shard, new ShardCommand.Configure(shard.epoch(), shard.settings()), now);
        }
      }
    }
  }

  /** A successor is opened only after the last page of its survivor (safety rule D7). */
  private boolean awaitsKeys(RaftReplica replica) {
    return filled.contains(replica.shard())
        && !replica.machine().keyValues().orElseThrow().fillPosition().isDone();
  }

  private static ShardCommand split(long epoch, ShardDescriptor child) {
    return new ShardCommand.Split(
        epoch, new ChildShard(child.id(), child.range(), child.epoch(), child.replicas()));
  }

  private void propose(RaftReplica replica, ShardDescriptor shard, ShardCommand command, long now) {
    if (hasDone(replica, shard) || wasProposedLately(shard, now)) {
      return;
    }
    proposed.put(shard.id(), new Proposed(shard.epoch(), now));
    replica.offer(PendingWrite.of(command, now + AGAIN_NANOS, _ -> {})); // the state shows its end
  }

  private static boolean hasDone(RaftReplica replica, ShardDescriptor shard) {
    return replica
        .machine()
        .shardState()
        .filter(state -> state.epoch() >= shard.epoch())
        .isPresent();
  }

  private boolean wasProposedLately(ShardDescriptor shard, long now) {
    return Optional.ofNullable(proposed.get(shard.id()))
        .filter(last -> last.epoch() == shard.epoch() && now - last.atNanos() < AGAIN_NANOS)
        .isPresent();
  }
}
