/**
 * What the state of the cluster says about one shard: its hashes, its replicas, its settings, and
 * the step that it is to take next. {@link dev.kvorum.kvnode.meta.shards.ShardDescriptor} has them
 * all, and {@link dev.kvorum.kvnode.meta.shards.PartitionKey} finds the hash of a key.
 *
 * <p>These are immutable values without I/O, for any thread. They know nothing about the rest of
 * the cluster.
 */
package dev.kvorum.kvnode.meta.shards;
