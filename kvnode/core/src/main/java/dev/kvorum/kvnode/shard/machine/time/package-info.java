/**
 * How a shard's own time relates to the date: its stamps, the dates in its log, and the gaps in
 * which no leader has measured time. docs/internals/time.md has the rules.
 *
 * <p>The records are immutable parts of the replicated state, which {@code ShardTime} changes.
 * {@code StampClock} belongs to a leader, on its replica thread. Nothing here reads a clock.
 */
package dev.kvorum.kvnode.shard.machine.time;
