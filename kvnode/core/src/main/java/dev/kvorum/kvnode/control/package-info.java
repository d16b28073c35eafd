/**
 * Carries out what meta has planned for the cluster, one step after the other: the control plane of
 * a node.
 *
 * <ul>
 *   <li>{@link dev.kvorum.kvnode.control.ControlLoop} runs at every tick: the reconciler, the
 *       coordinators of operations and of joins, and the follower of the map.
 *   <li>{@link dev.kvorum.kvnode.control.OperationCoordinator} acts on the node that leads meta: it
 *       polls all nodes for their reports, lets the {@link dev.kvorum.kvnode.meta.balance.Balancer}
 *       decide, and commits its step in meta.
 *   <li>{@link dev.kvorum.kvnode.control.ShardReconciler} acts on every node: for the shards that
 *       the node leads, it proposes the step that meta has committed to the shard's own log.
 *   <li>{@link dev.kvorum.kvnode.control.NodeReporter} reports the state of a node.
 *   <li>{@link dev.kvorum.kvnode.control.JoinClient} joins a node with an empty disk to a cluster:
 *       it asks any member, whose {@link dev.kvorum.kvnode.control.JoinCoordinator} forwards the
 *       request to the leader of meta.
 *   <li>{@link dev.kvorum.kvnode.control.ClusterMapFollower} asks other nodes for the map where no
 *       replica of meta here follows it.
 *   <li>{@link dev.kvorum.kvnode.control.ClusterControl} takes an operator's requests, on any node,
 *       and commits them in meta; {@link dev.kvorum.kvnode.control.ClusterViewClient} asks the
 *       operation coordinator for its view of the cluster. Both block threads of requests.
 *   <li>{@code bootstrap} forms a cluster of nodes that were told each other's addresses.
 * </ul>
 *
 * <p>All else runs on the replica thread, at its ticks. The next leader of meta misses nothing that
 * it keeps, except the counts in the receipts of running operations. Depends on {@code shard} and
 * below.
 */
package dev.kvorum.kvnode.control;
