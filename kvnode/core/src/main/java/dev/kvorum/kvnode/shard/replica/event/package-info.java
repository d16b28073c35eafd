/**
 * Writes what happens to the shards of a node into its log, one line for each event and within
 * limits. {@code RecentEvents} keeps the last ones for the overview.
 *
 * <p>Any thread may call {@code EventLog}. No decision depends on this package.
 */
package dev.kvorum.kvnode.shard.replica.event;
