/**
 * The verbs on keys: {@code kv put}, {@code get}, {@code add}, {@code delete}, {@code scan} and
 * {@code watch}. They call the public API of the Java client, which does all retries. They run on
 * the calling thread; the thread of a watch prints its changes.
 */
package dev.kvorum.kvnode.cli.keys;
