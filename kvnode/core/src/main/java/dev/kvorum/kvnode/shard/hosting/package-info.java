/**
 * Opens and removes the replicas of this node, as the cluster map says.
 *
 * <p>Enters: a newer map, by {@link dev.kvorum.kvnode.shard.hosting.LocalReplicas}. Leaves: opened
 * and closed replicas. Each has one {@code HostedReplica}; {@code HostingPlanner} and {@code
 * RebuildPlanner} decide its next step. {@code ReplicaOpener} opens a replica from the log, a
 * snapshot, nothing, or another replica here, which is the parent of its split or the shard that it
 * absorbs. {@code LocalLineage} connects these replicas, and {@code Dependencies} has the durable
 * record of which one needs which: a needed replica keeps its keys. {@code KeyTransferWork} ends
 * these dependencies by copying the keys.
 *
 * <p>Stored data of 0.5.0 has no record of a dependency. {@code LocalLineage} finds such a
 * dependency in the engines, and {@code ReplicaRepair} spares a replica on which an unreadable one
 * may depend.
 *
 * <p>Threads: replicas are opened and removed in the background, one task at a time; state machines
 * call {@code LocalLineage} in the turns of their replicas.
 */
package dev.kvorum.kvnode.shard.hosting;
