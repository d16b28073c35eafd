package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.raft.Contradiction;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.RaftCore;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Compares the entries that a leader sends with those that this replica's log has already (safety
 * rule 3b). An old copy of a disk has forgotten its votes, so it may elect a leader in a term that
 * has had one. The two histories then have the same indexes and terms, and only their content
 * differs.
 *
 * <p>A leader repeats entries only after a loss of messages, so most appends cause no read.
 */
record RepeatedEntries(Wal wal, long replica, RaftCore core) {

  /**
   * @throws Contradiction if one of the leader's entries differs from the stored one
   */
  void check(List<Entry> sent) {
    if (sent.isEmpty() || sent.getFirst().index() > core.lastPosition().index()) {
      return;
    }
    long base = core.status().base();
    long bytes = sent.stream().mapToLong(Entry::sizeBytes).sum();
    Deque<Entry> stored = new ArrayDeque<>();
    for (Entry entry : sent) {
      if (entry.index() > base) {
        if (stored.isEmpty()) {
          stored.addAll(wal.read(replica, entry.index(), bytes));
        }
        if (stored.isEmpty()) {
          return; // the log on the disk ends here
        }
        Contradiction.checkContent(entry, stored.remove());
      }
    }
  }
}
