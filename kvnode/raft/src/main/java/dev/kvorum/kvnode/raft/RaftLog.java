package dev.kvorum.kvnode.raft;

import java.util.ArrayList;
import java.util.List;

/**
 * The in-memory part of a replica's log: the terms of all entries, and the newest entries
 * themselves. Older entries are on disk; the core requests them with an {@link Effects.Fetch}.
 */
final class RaftLog {

  private final TermRuns terms = new TermRuns();
  private final int cacheBytesMax;

  /** The log begins after this position; earlier entries are in the state machine or a snapshot. */
  private LogPosition base;

  /** The newest entries, without a gap. Invariant: an entry that is not persisted is cached. */
  private final EntryWindow cache = new EntryWindow();

  private long last;

  /** Invariant: persisted <= last. */
  private long persisted;

  RaftLog(RestoredState restoredState, int cacheBytesMax) {
    this.cacheBytesMax = cacheBytesMax;
    base = restoredState.base();
    last = restoredState.lastIndex();
    persisted = last;
    terms.reset(base);
    terms.appendAll(restoredState.terms());
    cache.reset(last + 1);
  }

  LogPosition base() {
    return base;
  }

  LogPosition last() {
    return position(last);
  }

  long lastIndex() {
    return last;
  }

  long persisted() {
    return persisted;
  }

  LogPosition position(long index) {
    return new LogPosition(index, termAt(index));
  }

  long termAt(long index) {
    Invariant.check(index <= last, "the term of an index after the log is asked for", index, last);
    return terms.termAt(index);
  }

  /**
   * Whether the log has this entry. A position before the base matches, since those entries are
   * committed.
   */
  boolean matches(LogPosition logPosition) {
    if (logPosition.index() <= base.index()) {
      return logPosition.index() < base.index() || logPosition.term() == base.term();
    }
    return logPosition.index() <= last && termAt(logPosition.index()) == logPosition.term();
  }

  /**
   * The last position at or below {@code limit} that this log could share with one that has {@code
   * term} at that index (Raft §5.3, end).
   */
  LogPosition lastPossibleMatch(long limit, long term) {
    long index = terms.lastIndexOfTermUpTo(term, Math.min(limit, last));
    return index < base.index() ? base : position(index);
  }

  void append(Entry entry) {
    Invariant.check(
        entry.index() == last + 1, "entries follow each other", entry.index(), last + 1);
    terms.append(entry.position());
    cache.add(entry);
    last++;
  }

  /** Removes all entries from an index on, which another leader replaces. */
  void truncateFrom(long index) {
    Invariant.check(index > base.index(), "compacted entries are committed", index, base.index());
    terms.truncateFrom(index);
    cache.truncateFrom(index);
    last = index - 1;
    persisted = Math.min(persisted, last);
  }

  /** Ignored if the entry has been truncated since it was handed to the disk (safety rule 11). */
  void persistedTo(LogPosition logPosition) {
    if (logPosition.index() > persisted
        && logPosition.index() >= base.index()
        && matches(logPosition)) {
      persisted = logPosition.index();
    }
  }

  /** Makes a snapshot the base; later entries stay if the log holds the snapshot's last entry. */
  void resetTo(LogPosition snapshot) {
    if (snapshot.index() <= last && matches(snapshot)) {
      compactTo(snapshot);
    } else {
      base = snapshot;
      last = snapshot.index();
      persisted = 0; // the disk holds the old log until the snapshot's mark is written
      terms.reset(snapshot);
      cache.reset(last + 1);
    }
  }

  /** The entries after the base that are not on disk. */
  List<Entry> unpersisted() {
    long from = Math.max(persisted, base.index()) + 1;
    return from > last ? List.of() : slice(from, last, Integer.MAX_VALUE);
  }

  /** Drops entries up to a position, which the state machine holds durably. */
  void compactTo(LogPosition logPosition) {
    terms.compactTo(logPosition);
    cache.dropUpTo(logPosition.index());
    base = logPosition;
  }

  /**
   * Evicts applied entries that all peers have. Entries that a peer lacks stay while the cache is
   * within its limit. Entries are evicted early because the garbage collector would otherwise copy
   * them to the old generation, where they become garbage later.
   */
  void trimCache(long applied, long matchedByAll) {
    long unneeded = Math.min(applied, persisted);
    cache.trim(Math.min(unneeded, matchedByAll), 0);
    cache.trim(unneeded, cacheBytesMax);
  }

  /**
   * Evicts entries that are on disk while the cache is above a size, even if they are yet to be
   * applied. Returns the bytes that remain.
   */
  long trimPersisted(int cacheBytes) {
    cache.trim(persisted, cacheBytes);
    return cache.bytes();
  }

  /** No entry after this index is a command. One that is only on disk may be. */
  long lastPossibleCommand() {
    long index = last;
    while (isCached(index) && cache.get(index).kind() != EntryKind.COMMAND) {
      index--;
    }
    return index;
  }

  boolean isCached(long index) {
    return index >= cache.first();
  }

  /** Cached entries from an index on, up to a number of bytes but at least one. */
  List<Entry> slice(long from, long to, int bytesMax) {
    Invariant.check(isCached(from), "only cached entries can be sliced", from, cache.first());
    List<Entry> slice = new ArrayList<>((int) Math.min(to - from + 1, 256));
    int bytes = 0;
    for (long index = from; index <= to; index++) {
      Entry entry = cache.get(index);
      bytes += entry.sizeBytes();
      if (bytes > bytesMax && !slice.isEmpty()) {
        break;
      }
      slice.add(entry);
    }
    return slice;
  }
}
