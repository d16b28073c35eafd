/**
 * Reads {@code /admin/status} of several nodes into the node's own records, merges them into one
 * view of the cluster, and prints it as tables. {@link dev.kvorum.kvnode.cli.status.ClusterView} is
 * pure.
 */
package dev.kvorum.kvnode.cli.status;
