package dev.kvorum.kvnode.log;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The logs of all replicas, and the tombstones of deleted ones. Only the writer changes it; any
 * thread may read.
 */
final class ReplicaLogs {

  private final Map<Long, ReplicaLog> logs = new ConcurrentHashMap<>();
  private final Map<Long, RecordLocation> tombstones = new ConcurrentHashMap<>();

  Optional<ReplicaLog> find(long replica) {
    return Optional.ofNullable(logs.get(replica));
  }

  /** The log of a replica; creates it if there is none. */
  ReplicaLog of(long replica) {
    return logs.computeIfAbsent(replica, ReplicaLog::new);
  }

  Collection<ReplicaLog> all() {
    return logs.values();
  }

  boolean isDeleted(long replica) {
    return tombstones.containsKey(replica);
  }

  Set<Long> tombstones() {
    return Set.copyOf(tombstones.keySet());
  }

  Map<Long, RecordLocation> tombstonePlaces() {
    return tombstones;
  }

  /** Adds or moves tombstones that are in one record. */
  void addTombstones(Collection<Long> replicas, RecordLocation record) {
    for (Long replica : replicas) {
      Optional.ofNullable(logs.remove(replica)).ifPresent(ReplicaLog::release);
      // Each tombstone has its own share of the bytes, so the record lives as long as any of them.
      var share = new RecordLocation(record.segment(), record.offset(), Long.BYTES);
      share.segment().addLive(share.bytes());
      Optional.ofNullable(tombstones.put(replica, share))
          .ifPresent(before -> before.segment().addLive(-before.bytes()));
    }
  }
}
