package dev.kvorum.kvnode.shard.machine.command;

/**
 * Marks one attempt of a write that the node of a follower forwards to the leader. It changes
 * nothing about how the command is applied.
 *
 * @param replica the follower
 * @param number differs for each attempt that this follower's node makes
 * @param term the only one in which a leader may propose the command (safety rule A23)
 */
public record ForwardId(long replica, long number, long term) {}
