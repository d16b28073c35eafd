package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.raft.LogPosition;
import java.util.List;

/**
 * The content of one replica's log after a start.
 *
 * @param replica the replica id
 * @param base the begin of the retained log
 * @param hardState term and vote as last written
 * @param terms the first position of each term in the log after the base, in order; empty where
 *     there is no entry
 * @param membershipEntries the membership entries after the base, in order
 * @param lastIndex index of the last entry, or of the base if there is none
 */
public record RecoveredReplica(
    long replica,
    LogBase base,
    HardState hardState,
    List<LogPosition> terms,
    List<Entry> membershipEntries,
    long lastIndex) {

  /** The term of an entry of this log; that of the base for an earlier one. */
  public long termAt(long index) {
    return terms.reversed().stream()
        .filter(first -> first.index() <= index)
        .findFirst()
        .orElse(base.position())
        .term();
  }
}
