/**
 * Runs one replica of a shard: its inbox, its writes and reads, the effects of the Raft core, and
 * the application of committed entries. Most classes are private parts of {@code ReplicaDriver}.
 *
 * <p>A replica builds on the packages {@code snapshot}, {@code context}, {@code event} and {@code
 * background}. The package {@code thread} gives replicas their turns.
 *
 * <p>Enters: {@link dev.kvorum.kvnode.shard.replica.PendingWrite}, {@link
 * dev.kvorum.kvnode.shard.replica.PendingRead} and messages, into the inbox of a {@link
 * dev.kvorum.kvnode.shard.replica.RaftReplica}. Leaves: one result for each request; messages;
 * entries for the log; batches for the state machine. {@link
 * dev.kvorum.kvnode.shard.replica.context.ReplicaContext} has the services of the node. Only the
 * state machine reads the content of commands. {@code ReplicaEvents} compares the statuses of a
 * replica and has {@link dev.kvorum.kvnode.shard.replica.event.EventLog} write what has changed to
 * the node's log.
 *
 * <p>Threads: a replica and its parts (pending requests, applier, compactor, snapshots, state
 * machine) are only used on the thread that gives it its turns, the <i>replica thread</i>: {@link
 * dev.kvorum.kvnode.shard.replica.thread.ReplicaThreads} in production, the event queue in the
 * simulation. Others put inputs into its inbox, read what it publishes ({@code PublishedState}),
 * and read its engine. That also holds for other replicas of the node, which may have another
 * thread. Long work runs in the background, and its result comes back as an input. Quiescent
 * replicas cost nothing at a tick: {@code ReplicaTurns} knows which ones need it, and {@link
 * dev.kvorum.kvnode.shard.replica.NodeLiveness} watches the nodes for all of them.
 */
package dev.kvorum.kvnode.shard.replica;
