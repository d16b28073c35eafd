/**
 * The verbs on keys: {@code kv put}, {@code get}, {@code delete}, {@code scan} and {@code watch}.
 * They run on the calling thread.
 */
package dev.kvorum.kvnode.cli.keys;
