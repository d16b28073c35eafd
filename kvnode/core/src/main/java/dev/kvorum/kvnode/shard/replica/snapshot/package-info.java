/**
 * The snapshots of a replica: their format ({@code SnapshotWriter}, {@code SnapshotReader}), their
 * files, and their way to another replica in chunks ({@code OutgoingSnapshots}, {@code
 * IncomingSnapshot}).
 *
 * <p>Enters: views of an engine, and the chunks and replies of peers. Leaves: messages, and a
 * checked file that the replica installs. Decisions are made on the replica thread; engines and
 * files are read and written in the background.
 */
package dev.kvorum.kvnode.shard.replica.snapshot;
