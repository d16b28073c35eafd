package dev.kvorum.kvnode.log;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The logs of all replicas, and the tombstones of deleted ones. Only the writer changes it; any
 * thread may read.
 */
final class ReplicaLogs {

  private final Map<Long, ReplicaLog> logs = new ConcurrentHashMap<>();
  private final Tombstones tombstones = new Tombstones();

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
    return !logs.containsKey(replica) && tombstones.contains(replica);
  }

  Tombstones tombstones() {
    return tombstones;
  }

  /** Adds or moves tombstones that are in one record. */
  void addTombstones(Collection<Long> replicas, RecordLocation record) {
    for (Long replica : replicas) {
      tombstones.add(replica, record.segment());
      Optional.ofNullable(logs.remove(replica)).ifPresent(ReplicaLog::release);
    }
  }
}
