/**
 * The state machine of a leaderless replica, in which each key is a register with the highest
 * version that it was given. The {@code KeyJournal} lists the latest writes, so that other replicas
 * can catch up.
 *
 * <p>Enters: the entries of the replica's own log, on the replica thread. Leaves: batches for the
 * engine. {@code RegisterReader} reads on any thread.
 */
package dev.kvorum.kvnode.shard.machine.register;
