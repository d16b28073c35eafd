/**
 * The lines in which requests wait for keys, at the leader of a shard. Requests of nodes enter, and
 * calls to their waiters leave. A line only says when a waiter should try: it proposes nothing and
 * stores nothing, so it may be lost at any time (safety rule W1). It runs on the replica thread.
 */
package dev.kvorum.kvnode.shard.replica.line;
