/**
 * Simulates whole groups of real cores on one thread: a seed decides every delay, loss, pause and
 * crash, and {@link dev.kvorum.kvnode.raft.sim.RaftInvariants} checks them after every event.
 *
 * <p>{@code -Draft.seed=N} replays one seed of {@link
 * dev.kvorum.kvnode.raft.sim.RaftSimulationTest}; {@code -Draft.seeds=N} runs that many.
 */
package dev.kvorum.kvnode.raft.sim;
