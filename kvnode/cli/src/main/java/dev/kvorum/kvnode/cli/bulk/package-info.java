/**
 * {@code kv import}, and the writes of {@code kv backup restore --prefix}.
 *
 * <p>An import reads rows ({@code cli.format}) on the calling thread and gives each to a connection
 * by the hash of its key. Each connection has a thread, {@code kv-import-N}, that sends requests
 * with many lines ({@code POST /kv/{keyspace}}) and sends lines again as {@link
 * dev.kvorum.kvnode.cli.bulk.OpenLines} and {@link dev.kvorum.kvnode.cli.bulk.ResendPolicy} decide:
 * with a writer, unless nodes refuse it. Memory is a few requests for each connection.
 *
 * <p>Lines of one key come into effect in the order of the file, whatever fails meanwhile. An
 * import that ends early names the first line that is neither written nor rejected.
 */
package dev.kvorum.kvnode.cli.bulk;
