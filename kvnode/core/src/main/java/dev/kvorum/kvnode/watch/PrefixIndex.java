package dev.kvorum.kvnode.watch;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Finds those who want a key, in a repeatable order and without a look at the others. */
final class PrefixIndex<T> {
  private final NavigableMap<byte[], Set<T>> groups = new TreeMap<>(Arrays::compareUnsigned);

  void add(byte[] prefix, T member) {
    groups.computeIfAbsent(prefix, _ -> new LinkedHashSet<>()).add(member);
  }

  void remove(byte[] prefix, T member) {
    Set<T> group = groups.get(prefix);
    if (group != null && group.remove(member) && group.isEmpty()) {
      groups.remove(prefix);
    }
  }

  List<T> all() {
    return groups.values().stream().flatMap(Set::stream).toList();
  }

  /** The members whose prefix the key begins with. */
  List<T> matching(byte[] key) {
    List<T> found = new ArrayList<>();
    var entry = groups.floorEntry(key);
    while (entry != null) {
      byte[] common = commonPrefix(entry.getKey(), key);
      if (common.length == entry.getKey().length) {
        found.addAll(entry.getValue());
        entry = groups.lowerEntry(common);
      } else {
        entry = groups.floorEntry(common);
      }
    }
    return found;
  }

  static byte[] commonPrefix(byte[] one, byte[] other) {
    int length = Arrays.mismatch(one, other);
    return length < 0 || length == one.length ? one : Arrays.copyOf(one, length);
  }
}
