/**
 * The desired state of the cluster, as shard 0 replicates it: its nodes, keyspaces and shards, and
 * the operations that change them. Pure except for {@link dev.kvorum.kvnode.meta.ClusterMap}, the
 * node's own copy of the newest state, and {@link dev.kvorum.kvnode.meta.MetaFile}, which keeps it
 * on the node's disk.
 *
 * <p>{@link dev.kvorum.kvnode.meta.MetaCommand}s go in, {@link
 * dev.kvorum.kvnode.meta.ClusterState}s come out. Meta has only the desired state of a shard
 * (safety rule 16). The actual state is the shard's Raft membership, and the range that its state
 * machine has applied.
 *
 * <h2>How a shard changes</h2>
 *
 * <ol>
 *   <li>A command raises the shard's epoch and sets its {@link dev.kvorum.kvnode.meta.ShardChange},
 *       the one step of this epoch.
 *   <li>The shard's leader carries it out through the shard's own log, which refuses an epoch that
 *       is not above its last.
 *   <li>{@link dev.kvorum.kvnode.meta.StepCompleted} records that it is done. Before that no other
 *       step is accepted, so that membership, split and merge exclude each other (safety rule 15);
 *       only a step that can't be carried out any more is taken back, by the next epoch.
 * </ol>
 *
 * <p>The package {@code balance} decides which step is next.
 */
package dev.kvorum.kvnode.meta;
