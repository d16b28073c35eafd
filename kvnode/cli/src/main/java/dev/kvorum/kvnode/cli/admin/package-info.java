/**
 * The verbs for operators, {@code kv nodes}, {@code kv shards} and {@code kv operations}: they send
 * requests to {@code /admin/…} of any node, print its responses as tables and wait for operations.
 * {@link dev.kvorum.kvnode.cli.admin.ClusterTables} is pure.
 */
package dev.kvorum.kvnode.cli.admin;
