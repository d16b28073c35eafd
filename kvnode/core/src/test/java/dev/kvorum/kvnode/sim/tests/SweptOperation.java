package dev.kvorum.kvnode.sim.tests;

import dev.kvorum.kvnode.meta.MemberCommand;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.sim.clients.RestoreClient;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** An operation during which {@link FaultSweepTest} lets faults strike. */
enum SweptOperation {
  SPLIT(3, 1, 2),
  MERGE(3, 2, 1),
  /** A child splits again, perhaps while it still needs its parent. */
  SPLITS_IN_A_ROW(3, 1, 4),
  /** Splits, and then merges of their children. */
  SPLITS_AND_MERGES(3, 2, 3),
  MOVE(4, 2, 2),
  /** A replica is rebuilt in its place, as by {@code kv shards replace}. */
  REBUILD(3, 2, 2),
  /** The client writes pairs of keys in transactions across both shards. */
  TRANSACTIONS(3, 2, 2),
  /** A backup is restored twice, so that the second keyspace replaces the first. */
  RESTORE(3, 1, 1),
  /** The first shard has lost two of its replicas, and goes on from the third. */
  RECOVERY(5, 2, 2);

  final int nodes;
  final int shardsBefore;
  final int shardsAfter;

  SweptOperation(int nodes, int shardsBefore, int shardsAfter) {
    this.nodes = nodes;
    this.shardsBefore = shardsBefore;
    this.shardsAfter = shardsAfter;
  }

  /** Whether replicas take keys over from others on their node. */
  boolean copiesKeys() {
    return shardsBefore != shardsAfter;
  }

  /** No node can lag while the shard has no leader, whose log it could miss. */
  List<SweepCase.Lag> lags() {
    return this == RECOVERY ? List.of(SweepCase.Lag.NONE) : List.of(SweepCase.Lag.values());
  }

  boolean replacesAReplica() {
    return this == MOVE || this == REBUILD;
  }

  /** Returns a test of whether a client that drives the operation has finished. */
  BooleanSupplier begin(DirectedCluster cluster) {
    ShardDescriptor shard = cluster.shards().getFirst();
    switch (this) {
      case SPLIT, MERGE, SPLITS_IN_A_ROW, SPLITS_AND_MERGES -> cluster.reshard(shardsAfter);
      case MOVE -> cluster.beginMove(shard.id(), cluster.leader(), cluster.spareFor(shard.id()));
      case REBUILD ->
          cluster.propose(
              new MemberCommand.BeginReplace(
                  shard.id(), shard.epoch(), cluster.replica(cluster.leader()).id(), "asked", 0));
      case TRANSACTIONS -> {}
      case RESTORE -> {
        var client = new RestoreClient(cluster.context(), cluster.nodes(), new SplittableRandom(1));
        client.stopAfter(2);
        client.begin();
        return client::hasStopped;
      }
      case RECOVERY -> {
        cluster.untilConverged();
        RecoveryCommand.loseDisks(
            cluster,
            cluster.nodes().stream()
                .filter(node -> cluster.isPlaced(shard.id(), node))
                .limit(2)
                .toList());
        return new RecoveryCommand(cluster)::isDone;
      }
    }
    return () -> true;
  }
}
