/**
 * Transactions across shards, by two-phase commit.
 *
 * <p>The node that gets a transaction coordinates it, and keeps nothing on disk. It locks the keys
 * of all shards but the home, whose entry then decides. If that node fails, the leaders of the
 * shards finish its work. Clocks decide only when they begin with that.
 *
 * <p>This package starts no threads. The request's thread begins each attempt and waits for its
 * result. The thread that delivers a shard's answer sends the next step, so no callback may block.
 * Timers run at the node's ticks.
 */
package dev.kvorum.kvnode.shard.transaction;
