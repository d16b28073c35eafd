package dev.kvorum.kvnode.cli.bench;

/**
 * One request for a connection to send.
 *
 * @param startNanos when it is due, by {@link System#nanoTime}; its latency counts from there
 */
record BenchRequest(BenchOperation operation, int key, long startNanos) {}
