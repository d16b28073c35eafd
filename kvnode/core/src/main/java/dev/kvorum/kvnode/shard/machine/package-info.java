/**
 * The commands in a shard's log and the state machines that apply them: {@code KeyValueMachine} for
 * keys and values, {@code MetaMachine} for meta.
 *
 * <p>Enters: committed entries, in order. Leaves: one batch for the engine that includes the
 * applied index, and an outcome for each command. Reads go past the state machine: {@link
 * dev.kvorum.kvnode.shard.machine.EngineReader} reads one shard's keys from the engine. The same
 * entries give the same state and outcomes on every replica: time comes as a stamp in the command,
 * and nothing else from outside is used.
 *
 * <p>The range of a shard is part of its replicated state, {@link
 * dev.kvorum.kvnode.shard.machine.ShardState}, and only changes by its own log: by a {@link
 * dev.kvorum.kvnode.shard.machine.ShardCommand} that meta has committed and the shard's leader
 * proposes. {@link dev.kvorum.kvnode.shard.machine.ShardLineage} does the node's part of a split or
 * merge: it makes the replica of a split's child and takes over an absorbed shard's keys.
 *
 * <p>Threads: entries are applied on the replica thread; any thread may read.
 */
package dev.kvorum.kvnode.shard.machine;
