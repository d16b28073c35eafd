/**
 * The state machines that apply a shard's log: {@code KeyValueMachine} for keys and values, {@code
 * MetaMachine} for meta. The tables of a shard and the processors that change them are here too, so
 * that no other package can change replicated state.
 *
 * <p>The machines build on the packages {@code command}, {@code query} and {@code result} for their
 * inputs and outputs, {@code entry} for the bytes of the log, {@code format} for those of the
 * engine, and {@code time}. The packages {@code read} and {@code register} build on the machines.
 *
 * <p>Enters: committed entries, in order. Leaves: one batch for the engine that includes the
 * applied index, and an outcome for each command. Reads go past the state machine: {@link
 * dev.kvorum.kvnode.shard.machine.read.EngineReader} reads one shard's keys from the engine. The
 * same entries give the same state and outcomes on every replica: time comes as a stamp in the
 * command, and nothing else from outside is used.
 *
 * <p>The range of a shard is part of its replicated state, {@link
 * dev.kvorum.kvnode.shard.machine.ShardState}, and only changes by its own log: by a {@link
 * dev.kvorum.kvnode.shard.machine.entry.ShardCommand} that meta has committed and the shard's
 * leader proposes. {@link dev.kvorum.kvnode.shard.machine.ShardLineage} does the node's part of a
 * split or merge: it makes the replica of a split's child and takes over an absorbed shard's keys.
 *
 * <p>Stored data of earlier releases: {@code ExpiryIndexMigration} rewrites an old expiry index,
 * and {@code KeyValueMachine} replays old merges and removals exactly as they were first applied.
 *
 * <p>Threads: entries are applied on the replica thread; any thread may read.
 */
package dev.kvorum.kvnode.shard.machine;
