package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.raft.Entry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collects the membership entries during replay. They are the only entries whose content a replica
 * needs at its start.
 */
final class RecoveredMembers {

  private final Map<Long, TreeMap<Long, Entry>> byReplica = new HashMap<>();

  /** Drops a replica's entries from an index on, because others replace them. */
  void truncateFrom(long replica, long index) {
    entries(replica).tailMap(index, true).clear();
  }

  void add(long replica, Entry entry) {
    entries(replica).put(entry.index(), entry);
  }

  void forget(long replica) {
    byReplica.remove(replica);
  }

  /** The entries after an index, in order. */
  List<Entry> after(long replica, long base) {
    return List.copyOf(
        byReplica.getOrDefault(replica, new TreeMap<>()).tailMap(base, false).values());
  }

  private TreeMap<Long, Entry> entries(long replica) {
    return byReplica.computeIfAbsent(replica, _ -> new TreeMap<>());
  }
}
