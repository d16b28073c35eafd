package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.shard.machine.command.KeyAccess;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts the shared and the exclusive claims on keys. */
final class KeyClaims {
  private final Map<byte[], Integer> shared = new TreeMap<>(Arrays::compareUnsigned);
  private final Map<byte[], Integer> exclusive = new TreeMap<>(Arrays::compareUnsigned);

  boolean isEmpty() {
    return shared.isEmpty() && exclusive.isEmpty();
  }

  boolean conflictsWith(KeyAccess access) {
    return exclusive.containsKey(access.key())
        || access.isExclusive() && shared.containsKey(access.key());
  }

  void add(List<KeyAccess> accesses) {
    accesses.forEach(each -> countsOf(each).merge(each.key(), 1, Integer::sum));
  }

  void remove(List<KeyAccess> accesses) {
    accesses.forEach(
        each ->
            countsOf(each)
                .computeIfPresent(each.key(), (_, count) -> count == 1 ? null : count - 1));
  }

  void clear() {
    shared.clear();
    exclusive.clear();
  }

  private Map<byte[], Integer> countsOf(KeyAccess access) {
    return access.isExclusive() ? exclusive : shared;
  }
}
