package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.register.RegisterCommand;
import dev.kvorum.kvnode.shard.machine.register.RegisterMachine;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.context.Contradictions;
import dev.kvorum.kvnode.shard.route.LocalShards;
import dev.kvorum.kvnode.shard.route.NodeContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Lets the leaderless replicas here enter the epochs of the map: each step that meta takes begins
 * one. Every replica does that by its own log, as it has no leader.
 *
 * <p>A replica that was removed from the map enters no more epochs (safety rule L6). Requests name
 * only the shard, so until it is deleted it would answer for the next replica on this node.
 */
final class EpochFollower {

  private static final long AGAIN_NANOS = Duration.ofMillis(200).toNanos();

  private final ClusterMap map;
  private final LocalShards local;
  private final Contradictions contradictions;

  /** The last request to each replica. */
  private final Map<Long, Asked> asked = new HashMap<>();

  private record Asked(long epoch, long atNanos) {}

  EpochFollower(NodeContext nodeContext, Contradictions contradictions) {
    this.contradictions = contradictions;
    map = nodeContext.map();
    local = nodeContext.local();
  }

  /** On the replica thread, at every tick. */
  void tick(long now) {
    for (RaftReplica replica : local.leaderlessReplicas()) {
      long epoch = replica.machine().shardState().map(ShardState::epoch).orElse(0L);
      map.shard(replica.shard())
          .filter(shard -> shard.epoch() > epoch && shard.place(replica.id()).isPresent())
          .filter(shard -> mayEnter(replica, shard))
          .ifPresent(shard -> enter(replica, shard, now));
    }
  }

  /**
   * A replica that has missed deletions which the shard has forgotten would bring their values
   * back. If it lacks them after it has applied its whole log, its disk is an old copy (safety rule
   * 3b).
   */
  private boolean mayEnter(RaftReplica replica, ShardDescriptor shard) {
    if (shard.deletions().forgotten() == 0) {
      return true;
    }
    if (!replica.isOnlyMemberWithAllApplied()) {
      return false;
    }
    if (RegisterMachine.of(replica.machine()).hasMissedDeletions(shard.deletions())) {
      contradictions.lostWrites(
          shard.id(), "the shard has forgotten deletions that this replica had confirmed");
      return false;
    }
    return true;
  }

  private void enter(RaftReplica replica, ShardDescriptor shard, long now) {
    Asked last = asked.get(replica.id());
    if (last != null && last.epoch() == shard.epoch() && now - last.atNanos() < AGAIN_NANOS) {
      return;
    }
    asked.keySet().retainAll(local.leaderlessReplicas().stream().map(RaftReplica::id).toList());
    asked.put(replica.id(), new Asked(shard.epoch(), now));
    var command =
        new RegisterCommand.Enter(shard.epoch(), shard.id(), shard.range(), shard.deletions());
    replica.offer(
        new PendingWrite(
            command.encode(), PendingWrite.DiskSpace.FREED, now + AGAIN_NANOS, _ -> {}));
  }
}
