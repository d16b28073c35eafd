/**
 * Puts a node together: log, replicas, engines, connections to other nodes, and the threads that
 * run them. {@link dev.kvorum.kvnode.node.Node} and {@link dev.kvorum.kvnode.node.NodeComponents}
 * have the order in which they start and stop.
 */
package dev.kvorum.kvnode.node;
