/**
 * A node of the cluster, and {@code kv}, the command line.
 *
 * <p>{@code docs/internals/architecture.md} explains the node, and follows a PUT through the
 * packages. Each package describes its own contract.
 *
 * <ul>
 *   <li>{@code http} turns requests into calls of {@link
 *       dev.kvorum.kvnode.shard.route.KeyValueStore}.
 *   <li>{@code shard} finds the replica that serves a key, and drives the replicas of this node.
 *   <li>{@code raft} decides, {@code log} makes entries durable, {@code engine} stores the data,
 *       and {@code peer} connects the nodes.
 *   <li>{@code meta} is the state of the cluster, and {@code control} changes the cluster's shape.
 *   <li>{@code node} puts all of this together, and {@code process} runs it.
 * </ul>
 */
package dev.kvorum.kvnode;
