package dev.kvorum.kvnode.meta.status;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.Optional;

/** How far the shards of a keyspace have followed its replication factor. */
public final class ReplicationProgress {

  private ReplicationProgress() {}

  /** The shards that have more or fewer voters than the replication factor. */
  public static long pendingShards(ClusterState state, Keyspace keyspace) {
    return state.shardsOf(keyspace.name()).stream()
        .filter(shard -> !hasVoters(state, shard, keyspace.replicationFactor()))
        .count();
  }

  /**
   * A move from one node to another keeps the number, though it has one voter more for a moment.
   */
  private static boolean hasVoters(ClusterState state, ShardDescriptor shard, int wanted) {
    Optional<Operation.Move> move = state.moveOf(shard.id());
    if (move.isEmpty()) {
      boolean isRemoving =
          shard.change() instanceof ShardChange.Leave leave && leave.was() == IntendedRole.VOTER;
      return shard.voters().size() == wanted && !isRemoving;
    }
    long others =
        shard.votingNodes().stream()
            .filter(node -> node != move.get().from() && node != move.get().to())
            .count();
    boolean isAdding = move.get().from() == Operation.NOWHERE && !move.get().isReplacement();
    return others + 1 == wanted && !isAdding;
  }
}
