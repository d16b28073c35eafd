package dev.kvorum.kvnode.log;

import java.util.BitSet;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** A set of ids that lie close together. It takes about one bit for each id in their range. */
final class IdSet {
  private static final int IDS_PER_PAGE = 4096;

  /** By the first id of the page. Invariant: no page is empty. */
  private final NavigableMap<Long, BitSet> pages = new TreeMap<>();

  boolean isEmpty() {
    return pages.isEmpty();
  }

  boolean contains(long id) {
    BitSet page = pages.get(id - offset(id));
    return page != null && page.get(offset(id));
  }

  void add(long id) {
    pages.computeIfAbsent(id - offset(id), _ -> new BitSet()).set(offset(id));
  }

  void remove(long id) {
    pages.computeIfPresent(
        id - offset(id),
        (_, page) -> {
          page.clear(offset(id));
          return page.isEmpty() ? null : page;
        });
  }

  LongStream ascending() {
    return pages.entrySet().stream()
        .flatMapToLong(
            page -> page.getValue().stream().mapToLong(offset -> page.getKey() + offset));
  }

  private static int offset(long id) {
    return Math.floorMod(id, IDS_PER_PAGE);
  }
}
