package dev.kvorum.kvnode.shard.machine.entry;

import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import java.util.List;

/** What an entry in the log of a {@code KeyValueMachine} tells it to do. */
public sealed interface LogCommand permits LogCommand.OfRaft, ShardCommand, LogCommand.Stamped {

  /** Throws {@link IllegalArgumentException} for bytes that this build does not understand. */
  static LogCommand of(Entry entry) {
    return switch (entry.kind()) {
      case NOOP, MEMBERSHIP -> new OfRaft();
      case SHARD -> ShardCommandCodec.decode(entry.data());
      case COMMAND -> CommandCodec.decodeStamped(entry.data());
    };
  }

  /** An entry that only Raft reads. */
  record OfRaft() implements LogCommand {}

  /** A command that has its leader's time, in the format of {@link CommandCodec}. */
  sealed interface Stamped extends LogCommand
      permits Proposed, Expire, Load, TimeCommand, FillPage, DeleteKeys, StandbyEntry {}

  /**
   * A write of a client, or the step of a transaction. Only these share a batch with other
   * commands. It stays encoded until it is applied, so that its values are copied once.
   */
  record Proposed(byte[] encoded) implements Stamped {}

  /**
   * Removes expired keys, and changes that are no longer to be kept.
   *
   * @param rowsMax of the expiry index
   * @param cleansUp whether it also drops expired records of requests, and takes a step of the
   *     {@code ExpiryIndexMigration}. False only in a log from before 0.6.0
   * @param catchUpMillis a time to which a shard without deadlines jumps first, if it is later.
   *     Only such a log has one, before a merge
   */
  record Expire(int rowsMax, boolean cleansUp, long catchUpMillis) implements Stamped {}

  /** Stores rows of a backup in a loading shard. */
  record Load(List<BackupRow> rows) implements Stamped {}
}
