/**
 * Transactions across shards, by two-phase commit.
 *
 * <p>The node that gets a transaction coordinates it, and keeps nothing on disk. It locks the keys
 * of all shards but the home, whose entry then decides. If that node fails, the leaders of the
 * shards finish its work. Clocks decide only when they begin with that.
 *
 * <p>Threads: a request's own, and a virtual thread for each further shard and each cleanup. Timers
 * run at the node's ticks.
 */
package dev.kvorum.kvnode.shard.transaction;
