/**
 * What the replicas of a node share. {@code ReplicaContext} has the node's services, and the other
 * classes count memory and disk space, or collect reports of damage.
 *
 * <p>Nothing here knows a single replica's parts. Replicas may have different threads, so the
 * shared counts are thread-safe.
 */
package dev.kvorum.kvnode.shard.replica.context;
