package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.raft.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Empties the oldest segment: appends its live records to the end of the log again, a bounded
 * amount at a time, so that idle replicas don't keep old segments (safety rule 10).
 */
final class CopyForward {

  private final Segments segments;
  private final ReplicaLogs replicaLogs;
  private final RecordBuffer buffer;
  private final int bytesPerStep;
  private final List<Copy> copies = new ArrayList<>();
  private long planned;

  /**
   * Puts one record into the buffer and returns the update of the index, to run once the record is
   * written.
   */
  private interface Copy {
    Runnable put() throws IOException;
  }

  CopyForward(Segments segments, ReplicaLogs replicaLogs, RecordBuffer buffer, int bytesPerStep) {
    this.segments = segments;
    this.replicaLogs = replicaLogs;
    this.buffer = buffer;
    this.bytesPerStep = bytesPerStep;
  }

  /** Writes the next copies without a force; returns their number. */
  int step() throws IOException {
    if (!segments.worthCleaning()) {
      return 0;
    }
    plan(segments.oldest());
    int bytes = Math.toIntExact(planned + RecordBuffer.MARK_BYTES);
    if (!segments.makeRoom(bytes)) {
      return 0;
    }
    buffer.begin(segments.active());
    buffer.mark(segments.active().forcedEnd());
    var moves = new ArrayList<Runnable>(copies.size());
    for (Copy copy : copies) {
      moves.add(copy.put());
    }
    buffer.write();
    // Only after the write: until then readers must use the old location.
    moves.forEach(Runnable::run);
    return moves.size();
  }

  private void plan(Segment oldest) throws IOException {
    copies.clear();
    planned = 0;
    for (ReplicaLog log : replicaLogs.all()) {
      if (full()) {
        return;
      }
      planReplica(log, oldest);
    }
    Tombstones tombstones = replicaLogs.tombstones();
    tombstones
        .rangeIn(oldest)
        .ifPresent(range -> add(RecordBuffer.bytesOf(range), () -> copyRange(range)));
    List<Long> buried = tombstones.singlesIn(oldest, bytesPerStep / Long.BYTES + 1);
    if (!buried.isEmpty()) {
      add(RecordBuffer.bytesOfTombstones(buried.size()), () -> copyTombstones(buried));
    }
  }

  private void planReplica(ReplicaLog log, Segment oldest) throws IOException {
    if (log.base().isPresent() && log.base().get().place().segment() == oldest) {
      LogBase logBase = log.base().get().value();
      add(RecordBuffer.bytesOf(logBase, log.dependency()), () -> rebase(log, logBase));
    }
    if (log.hardState().isPresent() && log.hardState().get().place().segment() == oldest) {
      add(RecordBuffer.HARD_STATE_BYTES, () -> vote(log));
    }
    for (EntryRun entryRun : log.runs()) {
      if (entryRun.segment() == oldest && !full()) {
        planEntries(log, entryRun);
      }
    }
  }

  /** Plans entries from the begin of the run, at most one record. */
  private void planEntries(ReplicaLog log, EntryRun entryRun) throws IOException {
    List<Entry> read = EntryReader.read(log, entryRun.first(), bytesPerStep - planned);
    int inRun = (int) Math.min(read.size(), entryRun.last() - entryRun.first() + 1);
    List<Entry> entries = read.subList(0, EntryChunks.end(read.subList(0, inRun), 0));
    add(EntryChunks.bytes(entries), () -> move(log, entries));
  }

  private void add(int bytes, Copy copy) {
    planned += bytes;
    copies.add(copy);
  }

  private boolean full() {
    return planned >= bytesPerStep;
  }

  private Runnable rebase(ReplicaLog log, LogBase logBase) throws IOException {
    RecordLocation recordLocation =
        buffer.base(log.replica(), logBase, EntriesAfterBase.KEPT, log.dependency());
    return () -> log.rebase(logBase, EntriesAfterBase.KEPT, recordLocation);
  }

  private Runnable vote(ReplicaLog log) throws IOException {
    RecordLocation recordLocation = buffer.hardState(log.replica(), log.currentHardState());
    return () -> log.vote(log.currentHardState(), recordLocation);
  }

  private Runnable move(ReplicaLog log, List<Entry> entries) throws IOException {
    RecordLocation recordLocation =
        buffer.entries(RecordType.COPIED_ENTRIES, log.replica(), entries);
    return () -> log.move(EntriesHead.of(entries), recordLocation);
  }

  private Runnable copyRange(RangeTombstone range) throws IOException {
    RecordLocation recordLocation = buffer.rangeTombstone(range);
    return () -> replicaLogs.tombstones().setRange(range, recordLocation);
  }

  private Runnable copyTombstones(List<Long> buried) throws IOException {
    RecordLocation recordLocation = buffer.tombstones(buried);
    return () -> replicaLogs.addTombstones(buried, recordLocation);
  }
}
