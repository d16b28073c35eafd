/**
 * Finds out whether this node is sick: a disk that hangs or crawls, a process without a processor,
 * links to running nodes that are broken, damaged data, a wrong date.
 *
 * <p>{@link dev.kvorum.kvnode.health.HealthMonitor} judges at the ticks of the replica thread. The
 * result, and what other nodes say of themselves in the answers to pings, is in {@link
 * dev.kvorum.kvnode.health.KnownHealth}, which any thread reads. Each verdict needs seconds to
 * begin and to end, so that leaders don't move for a hiccup.
 */
package dev.kvorum.kvnode.health;
