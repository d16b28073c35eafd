package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.engine.HashedKey;
import dev.kvorum.kvnode.shard.machine.command.KeyAccess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Counts the shared and the exclusive claims on keys. */
final class KeyClaims {
  private final Map<HashedKey, Integer> shared = new HashMap<>();
  private final Map<HashedKey, Integer> exclusive = new HashMap<>();

  boolean isEmpty() {
    return shared.isEmpty() && exclusive.isEmpty();
  }

  boolean conflictsWith(KeyAccess access) {
    var key = new HashedKey(access.key());
    return exclusive.containsKey(key) || access.isExclusive() && shared.containsKey(key);
  }

  void add(List<KeyAccess> accesses) {
    accesses.forEach(each -> countsOf(each).merge(new HashedKey(each.key()), 1, Integer::sum));
  }

  void remove(List<KeyAccess> accesses) {
    accesses.forEach(
        each ->
            countsOf(each)
                .computeIfPresent(
                    new HashedKey(each.key()), (_, count) -> count == 1 ? null : count - 1));
  }

  void clear() {
    shared.clear();
    exclusive.clear();
  }

  private Map<HashedKey, Integer> countsOf(KeyAccess access) {
    return access.isExclusive() ? exclusive : shared;
  }
}
