package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Short factory methods for appends in tests. */
final class Appends {

  private Appends() {}

  static LogBase base(long index, long term) {
    return new LogBase(
        7, new LogPosition(index, term), Membership.of(1L, 2L, 3L), LogBase.State.IN_ENGINE);
  }

  /** The first append of a replica: an empty base. */
  static WalAppend begin(long replica, Runnable done) {
    return WalAppend.rebase(replica, base(0, 0), done);
  }

  static WalAppend vote(long replica, long term, long votedFor, Runnable done) {
    return new WalAppend(
        replica, Optional.empty(), Optional.of(new HardState(term, votedFor)), List.of(), done);
  }

  static WalAppend entries(long replica, List<Entry> entries, Runnable done) {
    return new WalAppend(replica, Optional.empty(), Optional.empty(), entries, done);
  }

  /** Returns {@code count} entries from an index on, with {@code bytes} of data each. */
  static List<Entry> commands(long first, int count, long term, int bytes) {
    var entries = new ArrayList<Entry>(count);
    for (long index = first; index < first + count; index++) {
      byte[] data = new byte[bytes];
      java.util.Arrays.fill(data, (byte) (index * 31 + term));
      entries.add(new Entry(index, term, EntryKind.COMMAND, data));
    }
    return entries;
  }

  static void drain(Wal wal) {
    while (wal.doWork(0) > 0) {}
  }
}
