/**
 * The entries of a shard's log ({@code LogCommand}), and their bytes.
 *
 * <p>Logs are stored, so the decoders also read the commands that only earlier releases have
 * written. A decoder throws {@link IllegalArgumentException} for bytes that it doesn't know.
 * Nothing here has state; any thread may use it.
 */
package dev.kvorum.kvnode.shard.machine.entry;
