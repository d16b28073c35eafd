/**
 * Reads a shard's rows from its engine, past the state machine: {@code EngineReader} for gets and
 * scans, {@code ShardView} for backups and snapshots, and {@code SurvivorRows} for the successor of
 * a lost shard.
 *
 * <p>Nothing here writes. Any thread may read while the replica thread applies entries.
 */
package dev.kvorum.kvnode.shard.machine.read;
