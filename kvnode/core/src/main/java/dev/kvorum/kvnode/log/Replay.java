package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.raft.Invariant;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Membership;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Replays records at a start: each one changes the index as it did when it was written. */
final class Replay {

  private final ReplicaLogs replicaLogs;
  private final RecoveredMembers members;

  Replay(ReplicaLogs replicaLogs, RecoveredMembers members) {
    this.replicaLogs = replicaLogs;
    this.members = members;
  }

  void apply(RecordType type, int version, ByteBuffer payload, RecordLocation recordLocation) {
    switch (type) {
      case MARK -> {}
      case BASE -> base(version, payload, recordLocation);
      case HARD_STATE -> hardState(payload, recordLocation);
      case ENTRIES -> {
        long replica = payload.getLong();
        members.truncateFrom(replica, payload.getLong(payload.position()));
        replicaLogs.of(replica).append(head(replica, payload), recordLocation);
      }
      case COPIED_ENTRIES -> {
        long replica = payload.getLong();
        replicaLogs.of(replica).move(head(replica, payload), recordLocation);
      }
      case TOMBSTONES -> {
        List<Long> deleted = ids(payload);
        deleted.forEach(members::forget);
        replicaLogs.addTombstones(deleted, recordLocation);
      }
      case RANGE_TOMBSTONE -> {
        var range = new RangeTombstone(payload.getLong(), Set.copyOf(ids(payload)));
        replicaLogs.tombstones().setRange(range, recordLocation);
      }
    }
  }

  private void base(int version, ByteBuffer payload, RecordLocation recordLocation) {
    ReplicaLog log = replicaLogs.of(payload.getLong());
    EntriesAfterBase suffixPolicy = EntriesAfterBase.of(payload.get());
    if (suffixPolicy == EntriesAfterBase.DROPPED) {
      members.truncateFrom(log.replica(), 0);
    }
    long shard = payload.getLong();
    var logPosition = new LogPosition(payload.getLong(), payload.getLong());
    long epoch = version < RecordType.VERSION_WITH_EPOCHS ? 0 : payload.getLong();
    Membership membership = Membership.of(ids(payload), ids(payload), epoch);
    byte[] code = new byte[Short.toUnsignedInt(payload.getShort())];
    payload.get(code);
    LogBase.State state = LogBase.stateOf(new String(code, StandardCharsets.UTF_8));
    var base = new LogBase(shard, logPosition, membership, state);
    log.rebase(base, suffixPolicy, recordLocation);
    log.setDependency(
        payload.hasRemaining()
            ? Optional.of(new Dependency(payload.getLong(), payload.getLong(), payload.getLong()))
            : base.parent().map(Dependency::onParent));
  }

  private void hardState(ByteBuffer payload, RecordLocation recordLocation) {
    ReplicaLog log = replicaLogs.of(payload.getLong());
    var next = new HardState(payload.getLong(), payload.getLong());
    long term = log.currentHardState().term();
    Invariant.check(next.term() >= term, "a replica's term never goes back", term, next.term());
    log.vote(next, recordLocation);
  }

  private EntriesHead head(long replica, ByteBuffer payload) {
    long first = payload.getLong();
    int count = payload.getInt();
    var terms = new ArrayList<LogPosition>(1);
    for (int i = 0; i < count; i++) {
      long term = payload.getLong();
      if (terms.isEmpty() || terms.getLast().term() != term) {
        terms.add(new LogPosition(first + i, term));
      }
      EntryKind kind = EntryKind.of(payload.get());
      byte[] data = content(payload, kind);
      if (kind == EntryKind.MEMBERSHIP) {
        members.add(replica, new Entry(first + i, term, kind, data));
      }
    }
    return new EntriesHead(first, first + count - 1, terms);
  }

  /** Reads the content of a membership entry; skips that of others and returns an empty array. */
  private static byte[] content(ByteBuffer payload, EntryKind kind) {
    int length = payload.getInt();
    byte[] data = new byte[kind == EntryKind.MEMBERSHIP ? length : 0];
    payload.get(payload.position(), data);
    payload.position(payload.position() + length);
    return data;
  }

  private static List<Long> ids(ByteBuffer payload) {
    int count = payload.getInt();
    var ids = new ArrayList<Long>(count);
    for (int i = 0; i < count; i++) {
      ids.add(payload.getLong());
    }
    return ids;
  }
}
