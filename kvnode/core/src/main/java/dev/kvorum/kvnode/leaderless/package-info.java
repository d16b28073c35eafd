/**
 * The decisions of leaderless replication, without threads, clocks and I/O: the versions of writes,
 * and which replicas to ask until a majority has answered.
 *
 * <p>Enters: answers of replicas and times. Leaves: versions, and the replicas to ask next. {@code
 * shard.leaderless} sends the requests. Used by one thread at a time.
 */
package dev.kvorum.kvnode.leaderless;
