/**
 * The verbs of {@code kv standby}. They talk to admin ports only. The logic of the copier is in
 * {@code dev.kvorum.kvnode.standby}, where the simulation runs it too.
 */
package dev.kvorum.kvnode.cli.standby;
