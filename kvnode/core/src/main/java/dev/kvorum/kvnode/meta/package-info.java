/**
 * The desired state of the cluster, as shard 0 replicates it: its nodes, keyspaces and shards, and
 * the operations that change them. Pure.
 *
 * <p>{@link dev.kvorum.kvnode.meta.MetaCommand}s go in, {@link
 * dev.kvorum.kvnode.meta.ClusterState}s come out. Meta has only the desired state of a shard
 * (safety rule 16). The actual state is the shard's Raft membership, and the range that its state
 * machine has applied.
 *
 * <h2>How a shard changes</h2>
 *
 * <ol>
 *   <li>A command raises the shard's epoch and sets its {@link
 *       dev.kvorum.kvnode.meta.shards.ShardChange}, the one step of this epoch.
 *   <li>The shard's leader carries it out through the shard's own log, which refuses an epoch that
 *       is not above its last.
 *   <li>{@link dev.kvorum.kvnode.meta.StepCompleted} records that it is done. Before that no other
 *       step is accepted, so that membership, split and merge exclude each other (safety rule 15);
 *       only a step that can't be carried out any more is taken back, by the next epoch.
 * </ol>
 *
 * <h2>The packages below this one</h2>
 *
 * <ul>
 *   <li>{@code shards} and {@code nodes} have the parts of the state that stand alone.
 *   <li>{@code map} has a node's own copy of the newest state.
 *   <li>{@code balance} decides which step is next, and {@code status} sums a state up for people.
 *   <li>{@code json} has the conventions of the stored text.
 * </ul>
 *
 * <p>The commands stay beside the state, so that no other package can call the methods by which
 * they change it.
 */
package dev.kvorum.kvnode.meta;
