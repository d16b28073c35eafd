package dev.kvorum.kvnode.sim.tests;

import dev.kvorum.kvnode.meta.MemberCommand;
import dev.kvorum.kvnode.meta.ShardDescriptor;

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
  TRANSACTIONS(3, 2, 2);

  final int nodes;
  final int shardsBefore;
  final int shardsAfter;

  SweptOperation(int nodes, int shardsBefore, int shardsAfter) {
    this.nodes = nodes;
    this.shardsBefore = shardsBefore;
    this.shardsAfter = shardsAfter;
  }

  void begin(DirectedCluster cluster) {
    ShardDescriptor shard = cluster.shards().getFirst();
    switch (this) {
      case SPLIT, MERGE, SPLITS_IN_A_ROW, SPLITS_AND_MERGES -> cluster.reshard(shardsAfter);
      case MOVE -> cluster.beginMove(shard.id(), cluster.leader(), cluster.spareFor(shard.id()));
      case REBUILD ->
          cluster.propose(
              new MemberCommand.BeginReplace(
                  shard.id(), shard.epoch(), cluster.replica(cluster.leader()).id(), "asked", 0));
      case TRANSACTIONS -> {}
    }
  }
}
