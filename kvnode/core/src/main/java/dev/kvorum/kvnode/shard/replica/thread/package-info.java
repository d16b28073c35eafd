/**
 * Gives replicas their turns: a woken replica at once, and the busy ones at each tick.
 *
 * <p>{@code ReplicaThreads} runs them in production. The simulation implements {@code
 * ReplicaScheduler} with its event queue, and shares {@code ReplicaTurns}. No work on these threads
 * may wait for a disk or a peer.
 */
package dev.kvorum.kvnode.shard.replica.thread;
