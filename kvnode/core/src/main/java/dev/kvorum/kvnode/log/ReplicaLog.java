package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.raft.Invariant;
import dev.kvorum.kvnode.raft.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The index of one replica's log: the locations of its records. Only the writer changes it, and
 * replay repeats the same changes in the same order. Other threads look up entries under its lock,
 * which is never held during I/O.
 *
 * <p>During replay the entries may have gaps, because those that were copied forward from a dropped
 * segment come later.
 */
final class ReplicaLog {

  private final long replica;
  private Optional<RecordedValue<LogBase>> base = Optional.empty();
  private Optional<RecordedValue<HardState>> hardState = Optional.empty();

  /** The dependency is a part of the base's record, and each new base repeats it. */
  private Optional<Dependency> dependency = Optional.empty();

  /**
   * In the order of their entries. The segments may be in another order, because copies are in
   * newer segments than the entries after them.
   */
  private final List<EntryRun> runs = new ArrayList<>();

  /** Entries from this index on have a location but are not written yet. */
  private long unwrittenFrom = Long.MAX_VALUE;

  ReplicaLog(long replica) {
    this.replica = replica;
  }

  long replica() {
    return replica;
  }

  Optional<RecordedValue<LogBase>> base() {
    return base;
  }

  Optional<RecordedValue<HardState>> hardState() {
    return hardState;
  }

  Optional<Dependency> dependency() {
    return dependency;
  }

  void setDependency(Optional<Dependency> next) {
    dependency = next;
  }

  HardState currentHardState() {
    return hardState.map(RecordedValue::value).orElse(HardState.INITIAL);
  }

  List<EntryRun> runs() {
    return runs;
  }

  /** Index of the last entry, or of the base if there is none. */
  long lastIndex() {
    return runs.isEmpty() ? baseIndex() : runs.getLast().last();
  }

  long baseIndex() {
    return base.map(recordedValue -> recordedValue.value().position().index()).orElse(0L);
  }

  /** The term of a retained entry or of the base. */
  OptionalLong termAt(long index) {
    if (base.isPresent() && base.get().value().position().index() == index) {
      return OptionalLong.of(base.get().value().position().term());
    }
    for (EntryRun entryRun : runs) {
      if (entryRun.first() <= index && index <= entryRun.last()) {
        return OptionalLong.of(entryRun.termAt(index));
      }
    }
    return OptionalLong.empty();
  }

  List<LogPosition> terms() {
    var terms = new ArrayList<LogPosition>();
    for (EntryRun entryRun : runs) {
      for (LogPosition start : entryRun.terms()) {
        if (terms.isEmpty() || terms.getLast().term() != start.term()) {
          terms.add(start);
        }
      }
    }
    return terms;
  }

  synchronized long indexBytes() {
    return runs.stream().mapToLong(EntryRun::indexBytes).sum();
  }

  synchronized long retainedBytes() {
    long bytes = 0;
    for (EntryRun entryRun : runs) {
      bytes += entryRun.bytes();
    }
    return bytes;
  }

  /**
   * Returns the record of an entry and pins its segment; empty if the entry is not retained or not
   * written yet.
   */
  synchronized Optional<RecordSpan> pin(long index) {
    if (index >= unwrittenFrom) {
      return Optional.empty();
    }
    for (int i = runs.size() - 1; i >= 0; i--) {
      EntryRun entryRun = runs.get(i);
      if (entryRun.first() <= index && index <= entryRun.last()) {
        entryRun.segment().pin();
        return Optional.of(entryRun.span(index));
      }
    }
    return Optional.empty();
  }

  synchronized void rebase(
      LogBase next, EntriesAfterBase suffixPolicy, RecordLocation recordLocation) {
    base.ifPresent(RecordedValue::release);
    base = Optional.of(RecordedValue.of(next, recordLocation));
    switch (suffixPolicy) {
      case KEPT -> cut(0, next.position().index());
      case DROPPED -> clear();
    }
  }

  synchronized void vote(HardState next, RecordLocation recordLocation) {
    hardState.ifPresent(RecordedValue::release);
    hardState = Optional.of(RecordedValue.of(next, recordLocation));
  }

  /** Adds entries, which replace all from their first index on. */
  synchronized void append(EntriesHead head, RecordLocation recordLocation) {
    cut(head.first(), Long.MAX_VALUE);
    if (!runs.isEmpty() && runs.getLast().continuesWith(head, recordLocation)) {
      runs.getLast().add(head, recordLocation);
    } else {
      runs.add(new EntryRun(head, recordLocation));
    }
  }

  /** Moves existing entries to a new location. */
  synchronized void move(EntriesHead head, RecordLocation recordLocation) {
    cut(head.first(), head.last());
    int at = 0;
    while (at < runs.size() && runs.get(at).first() < head.first()) {
      at++;
    }
    if (at > 0 && runs.get(at - 1).continuesWith(head, recordLocation)) {
      runs.get(at - 1).add(head, recordLocation);
    } else {
      runs.add(at, new EntryRun(head, recordLocation));
    }
  }

  /** Hides the entries from this index on from readers until {@link #written}. */
  synchronized void hideFrom(long index) {
    unwrittenFrom = Math.min(unwrittenFrom, index);
  }

  synchronized void written() {
    unwrittenFrom = Long.MAX_VALUE;
  }

  synchronized void release() {
    base.ifPresent(RecordedValue::release);
    hardState.ifPresent(RecordedValue::release);
    clear();
  }

  private void clear() {
    runs.forEach(EntryRun::release);
    runs.clear();
  }

  /**
   * Removes a range of entries. Copies always start at the begin of a run, so a range is never in
   * the middle of one.
   */
  private void cut(long first, long last) {
    for (int i = runs.size() - 1; i >= 0; i--) {
      EntryRun entryRun = runs.get(i);
      if (first <= entryRun.first() && entryRun.last() <= last) {
        entryRun.release();
        runs.remove(i);
      } else if (first <= entryRun.first() && entryRun.first() <= last) {
        entryRun.trimBefore(last + 1);
      } else if (entryRun.first() < first && first <= entryRun.last()) {
        Invariant.check(
            entryRun.last() <= last, "a run is cut at its ends only", entryRun.last(), last);
        entryRun.truncateAfter(first - 1);
      }
    }
  }
}
