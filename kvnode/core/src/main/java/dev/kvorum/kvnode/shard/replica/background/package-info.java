/**
 * Runs the work that takes too long for a replica thread, such as snapshots and the copies after a
 * split: its queues, the rests between its steps, and its progress.
 *
 * <p>Any thread may add work. The caller passes the result back to its replica.
 */
package dev.kvorum.kvnode.shard.replica.background;
