/**
 * Reads {@code /admin/status} of several nodes and merges the answers into one view of the cluster,
 * which it prints as tables. {@link dev.kvorum.kvnode.cli.status.ClusterView} is pure.
 */
package dev.kvorum.kvnode.cli.status;
