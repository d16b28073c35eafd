/**
 * Tells clients of the changes of a keyspace's keys.
 *
 * <p>Each shard keeps which keys were changed last, in the order of their versions. For each
 * watched keyspace a node has one {@code ChangeFeed}, and another for watches of all changes, with
 * a thread for each shard and one that follows splits and merges. A {@link
 * dev.kvorum.kvnode.watch.ChangeStream} runs on the thread of its connection. It takes pages from
 * the feed, and reads for itself only while it is behind. The {@link
 * dev.kvorum.kvnode.watch.WatchCursor} says how far it has come, by hashes and not by shards, so
 * that any node can go on from it after splits, merges and moves.
 */
@NullMarked
package dev.kvorum.kvnode.watch;

import org.jspecify.annotations.NullMarked;
