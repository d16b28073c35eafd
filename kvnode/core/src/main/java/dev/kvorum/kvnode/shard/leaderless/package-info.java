/**
 * Leaderless keyspaces: requests to the replicas of a shard, without a leader between.
 *
 * <p>{@link dev.kvorum.kvnode.shard.leaderless.KeyspaceStores} chooses {@code LeaderlessStore} for
 * the requests of leaderless keyspaces. The node that takes a request asks the replicas itself, and
 * answers when a majority has confirmed it. {@code ReplicaService} answers for the replicas here,
 * and {@code Sweeper} compares them with those on other nodes. {@code JournalFollower} copies the
 * writes that they have missed from the others' journals. A replica is a {@code RaftReplica} that
 * is the only member of its group, so log, recovery and snapshots are the same as in the other
 * mode.
 *
 * <p>Threads: a request's own thread waits for the answers; each sweep runs on the thread {@code
 * kvorum-sweeper}, and journals are read on {@code kvorum-journals}.
 */
package dev.kvorum.kvnode.shard.leaderless;
