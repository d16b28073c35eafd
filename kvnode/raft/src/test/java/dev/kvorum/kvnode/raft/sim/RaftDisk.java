package dev.kvorum.kvnode.raft.sim;

import dev.kvorum.kvnode.raft.Effects.Persist;
import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.raft.MembershipCodec;
import dev.kvorum.kvnode.raft.RestoredState;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** The state of one replica that survives a crash: its log, and its durable applied index. */
final class RaftDisk {

  private SnapshotMark base;
  private final List<Entry> entries = new ArrayList<>();
  private HardState hardState;

  /** Invariant: at least the base's index. */
  private long durableApplied;

  RaftDisk(RestoredState restoredState) {
    base = new SnapshotMark(restoredState.base(), restoredState.baseMembership());
    hardState = restoredState.hardState();
    durableApplied = restoredState.applied();
  }

  SnapshotMark base() {
    return base;
  }

  HardState hardState() {
    return hardState;
  }

  long lastIndex() {
    return base.position().index() + entries.size();
  }

  /** The latest membership in the log. */
  Membership members() {
    return entries.stream()
        .filter(entry -> entry.kind() == EntryKind.MEMBERSHIP)
        .reduce((_, later) -> later)
        .map(entry -> MembershipCodec.decode(entry.data()))
        .orElse(base.membership());
  }

  long durableApplied() {
    return durableApplied;
  }

  void flushed(long applied) {
    durableApplied = Math.max(durableApplied, applied);
  }

  void write(Persist persist) {
    write(persist, Integer.MAX_VALUE);
  }

  /** Writes only the first {@code parts} parts, as after a crash during the write. */
  void write(Persist persist, int parts) {
    int left = parts;
    if (persist.snapshot().isPresent() && left-- > 0) {
      begin(persist.snapshot().get());
      flushed(base.position().index());
    }
    if (persist.hardState().isPresent() && left-- > 0) {
      hardState = persist.hardState().get();
    }
    for (Entry entry : persist.entries()) {
      if (left-- > 0) {
        put(entry);
      }
    }
  }

  private void put(Entry entry) {
    int slot = slot(entry.index());
    entries.subList(slot, entries.size()).clear();
    entries.add(entry);
  }

  /** Moves the log's base to a position; later entries stay only if the log holds that position. */
  void begin(SnapshotMark mark) {
    LogPosition logPosition = mark.position();
    boolean holds =
        logPosition.index() <= lastIndex()
            && termAt(logPosition.index()).orElse(-1) == logPosition.term();
    int dropped = holds ? (int) (logPosition.index() - base.position().index()) : entries.size();
    entries.subList(0, dropped).clear();
    base = mark;
  }

  /** The term of an index; empty if the log does not contain it. */
  OptionalLong termAt(long index) {
    if (index == base.position().index()) {
      return OptionalLong.of(base.position().term());
    }
    return index < base.position().index() || index > lastIndex()
        ? OptionalLong.empty()
        : OptionalLong.of(entries.get(slot(index)).term());
  }

  /** Entries from an index on; empty if they are compacted. */
  List<Entry> read(long from, long to, int bytesMax) {
    List<Entry> read = new ArrayList<>();
    int bytes = 0;
    for (long index = from;
        from > base.position().index() && index <= Math.min(to, lastIndex());
        index++) {
      Entry entry = entries.get(slot(index));
      bytes += entry.sizeBytes();
      if (bytes > bytesMax && !read.isEmpty()) {
        break;
      }
      read.add(entry);
    }
    return read;
  }

  RestoredState restore() {
    List<Entry> memberships =
        entries.stream().filter(e -> e.kind() == EntryKind.MEMBERSHIP).toList();
    List<LogPosition> terms = new ArrayList<>();
    for (Entry entry : entries) {
      if (terms.isEmpty() || terms.getLast().term() != entry.term()) {
        terms.add(entry.position());
      }
    }
    return new RestoredState(
        base.position(),
        base.membership(),
        memberships,
        terms,
        lastIndex(),
        durableApplied,
        hardState);
  }

  private int slot(long index) {
    return (int) (index - base.position().index() - 1);
  }
}
