/**
 * What the cluster knows about its nodes: the membership, zones and permits to stop that meta
 * stores, and the health and capacity that the nodes report.
 *
 * <p>These are immutable values without I/O, for any thread. They know nothing about the rest of
 * the cluster.
 */
package dev.kvorum.kvnode.meta.nodes;
