package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.raft.Invariant;
import dev.kvorum.kvnode.raft.LogPosition;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Adds requests to the batch and to the index. It refuses every request that would make replay
 * fail, before it reaches the disk.
 */
final class BatchBuilder {

  private final ReplicaLogs replicaLogs;
  private final RecordBuffer buffer;

  BatchBuilder(ReplicaLogs replicaLogs, RecordBuffer buffer) {
    this.replicaLogs = replicaLogs;
    this.buffer = buffer;
  }

  void stage(WalRequest walRequest) throws IOException {
    switch (walRequest) {
      case WalRequest.Append(WalAppend append) -> append(append);
      case WalRequest.SetDependency change -> setDependency(change);
      case WalRequest.MergeTombstones merge -> mergeTombstones(merge.range());
      case WalRequest.DeleteLog(long replica, Runnable _) -> {
        List<Long> buried = List.of(replica);
        replicaLogs.addTombstones(buried, buffer.tombstones(buried));
      }
    }
  }

  /** Called when the request's records are in the file: its entries can be read from now on. */
  void written(WalRequest walRequest) {
    switch (walRequest) {
      case WalRequest.Append(WalAppend append) ->
          replicaLogs.find(append.replica()).ifPresent(ReplicaLog::written);
      case WalRequest.SetDependency _, WalRequest.DeleteLog _, WalRequest.MergeTombstones _ -> {}
    }
  }

  private void append(WalAppend append) throws IOException {
    long replica = append.replica();
    Invariant.check(!replicaLogs.isDeleted(replica), "a removed replica writes no more");
    ReplicaLog log = replicaLogs.of(replica);
    Invariant.check(
        log.base().isPresent() || append.base().isPresent(), "the first append brings a base");
    if (append.base().isPresent()) {
      base(log, append.base().get());
    }
    if (append.hardState().isPresent()) {
      hardState(log, append.hardState().get());
    }
    if (!append.entries().isEmpty()) {
      entries(log, append.entries());
    }
  }

  /** Writes the replica's base again. The replica may have been deleted since the request. */
  private void setDependency(WalRequest.SetDependency change) throws IOException {
    if (!replicaLogs.isDeleted(change.replica())) {
      ReplicaLog log = replicaLogs.find(change.replica()).orElseThrow();
      LogBase base = log.base().orElseThrow().value();
      Invariant.check(
          RecordBuffer.bytesOf(base, change.dependency()) <= change.bytes(),
          "the batch has room for the base");
      log.setDependency(change.dependency());
      base(log, base);
    }
  }

  /** After a crash a node may have an older map. Its range must not bring a deleted id back. */
  private void mergeTombstones(RangeTombstone wanted) throws IOException {
    Tombstones tombstones = replicaLogs.tombstones();
    if (wanted.end() < tombstones.rangeEnd()) {
      return;
    }
    Set<Long> spared = new HashSet<>(wanted.spared());
    spared.removeIf(tombstones::contains);
    var range = new RangeTombstone(wanted.end(), spared);
    Invariant.check(
        replicaLogs.all().stream().noneMatch(log -> range.covers(log.replica())),
        "a range tombstone spares each replica that has a log");
    tombstones.setRange(range, buffer.rangeTombstone(range));
  }

  private void base(ReplicaLog log, LogBase logBase) throws IOException {
    LogPosition logPosition = logBase.position();
    long before = log.baseIndex();
    Invariant.check(
        logPosition.index() >= before, "a base never goes back", before, logPosition.index());
    OptionalLong term = log.termAt(logPosition.index());
    EntriesAfterBase suffixPolicy =
        term.isPresent() && term.getAsLong() == logPosition.term()
            ? EntriesAfterBase.KEPT
            : EntriesAfterBase.DROPPED;
    log.rebase(
        logBase, suffixPolicy, buffer.base(log.replica(), logBase, suffixPolicy, log.dependency()));
  }

  private void hardState(ReplicaLog log, HardState next) throws IOException {
    HardState now = log.currentHardState();
    Invariant.check(next.term() >= now.term(), "a term never goes back", now.term(), next.term());
    Invariant.check(
        next.term() > now.term()
            || now.votedFor() == HardState.NOBODY
            || now.votedFor() == next.votedFor(),
        "a vote is never changed within a term",
        now.votedFor(),
        next.votedFor());
    log.vote(next, buffer.hardState(log.replica(), next));
  }

  private void entries(ReplicaLog log, List<Entry> entries) throws IOException {
    long first = entries.getFirst().index();
    Invariant.check(first > log.baseIndex(), "entries follow the base", first, log.baseIndex());
    Invariant.check(first <= log.lastIndex() + 1, "no gap in a log", first, log.lastIndex());
    long term = log.termAt(first - 1).orElse(0);
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      Invariant.check(
          entry.index() == first + i, "entries are consecutive", first + i, entry.index());
      Invariant.check(entry.term() >= term, "terms never go back in a log", term, entry.term());
      term = entry.term();
    }
    log.hideFrom(first);
    for (int from = 0; from < entries.size(); ) {
      int to = EntryChunks.end(entries, from);
      List<Entry> chunk = entries.subList(from, to);
      RecordLocation recordLocation = buffer.entries(RecordType.ENTRIES, log.replica(), chunk);
      log.append(EntriesHead.of(chunk), recordLocation);
      from = to;
    }
  }
}
