package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.raft.RaftStatus;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.DeleteKeys;
import dev.kvorum.kvnode.shard.machine.entry.FillPage;
import dev.kvorum.kvnode.shard.machine.entry.LogCommand;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.entry.StandbyEntry;
import dev.kvorum.kvnode.shard.machine.entry.TimeCommand;

/**
 * How far the log of a shard's replica goes, with the entries that are not known to be committed.
 *
 * @param lastWriteMillis the date of its last write, or a later one if the log no longer has that
 *     entry; 0 if the shard was never written
 */
public record LogEnd(LogPosition position, long lastWriteMillis) {

  /** An idle shard logs only small entries, for expired keys and for the date. */
  private static final int ENTRIES_SEARCHED_MAX = 256;

  /** On the replica's thread. */
  static LogEnd of(long replica, RaftCore core, Wal wal, StateMachine machine) {
    RaftStatus status = core.status();
    long stampMillis = machine.stampMillis();
    long first = Math.max(status.base(), status.persisted() - ENTRIES_SEARCHED_MAX) + 1;
    for (long index = status.persisted(); index >= first; index--) {
      Entry entry = wal.read(replica, index, 1).getFirst();
      if (isWrite(entry)) {
        stampMillis = CommandCodec.stampOf(entry.data());
        break;
      }
    }
    long aheadMillis = machine.dateAheadMillis().orElse(0L);
    // A leader that knows no stamp of its shard yet gives its own date, with a minus sign.
    return new LogEnd(
        core.lastPosition(), stampMillis <= 0 ? -stampMillis : stampMillis + aheadMillis);
  }

  private static boolean isWrite(Entry entry) {
    return switch (LogCommand.of(entry)) {
      case LogCommand.Proposed _, LogCommand.Load _, FillPage _, DeleteKeys _, StandbyEntry _ ->
          true;
      case LogCommand.OfRaft _, ShardCommand _, LogCommand.Expire _, TimeCommand _ -> false;
    };
  }
}
