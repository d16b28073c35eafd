package dev.kvorum.kvnode.http.usage;

import dev.kvorum.client.admin.TopInfo.Counts;
import dev.kvorum.client.admin.TopInfo.Row;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Predicate;

/** Counts for a bounded number of names. Thread-safe. */
final class UsageTable {
  /** More than a cluster has users or keyspaces at one time. */
  static final int NAMES_MAX = 512;

  static final String OTHERS = "(others)";

  private final Map<String, AtomicLongArray> byName = new ConcurrentHashMap<>();

  /** Only the names that have met a limit are here. Each array has a count for each limit. */
  private final Map<String, AtomicLongArray> refusalsByName = new ConcurrentHashMap<>();

  // One array for each name, so that a request touches one line of the processor's cache.
  private static final int REQUESTS = 0;
  private static final int BYTES = 1;
  private static final int REFUSALS = 2;

  void add(String name, Counts counts) {
    AtomicLongArray sums = sumsOf(name, byName, REFUSALS + 1);
    sums.addAndGet(REQUESTS, counts.requests());
    sums.addAndGet(BYTES, counts.bytes());
    if (counts.refusals() > 0) {
      sums.addAndGet(REFUSALS, counts.refusals());
    }
  }

  void addRefusal(String name, Limit limit) {
    sumsOf(name, refusalsByName, Limit.values().length).incrementAndGet(limit.ordinal());
  }

  private static AtomicLongArray sumsOf(String name, Map<String, AtomicLongArray> all, int length) {
    AtomicLongArray sums = all.get(name);
    return sums != null
        ? sums
        : all.computeIfAbsent(
            all.size() < NAMES_MAX ? name : OTHERS, _ -> new AtomicLongArray(length));
  }

  List<Row> rows() {
    return counts().entrySet().stream()
        .map(each -> new Row(each.getKey(), each.getValue(), Map.of(), refusalsOf(each.getKey())))
        .toList();
  }

  private Map<String, Long> refusalsOf(String name) {
    Map<String, Long> byLimit = new TreeMap<>();
    AtomicLongArray sums = refusalsByName.get(name);
    for (Limit limit : Limit.values()) {
      if (sums != null && sums.get(limit.ordinal()) > 0) {
        byLimit.put(limit.label(), sums.get(limit.ordinal()));
      }
    }
    return byLimit;
  }

  void removeIf(Predicate<String> isGone) {
    byName.keySet().removeIf(isGone);
  }

  Map<String, Counts> counts() {
    Map<String, Counts> counts = new TreeMap<>();
    byName.forEach(
        (name, each) ->
            counts.put(name, new Counts(each.get(REQUESTS), each.get(BYTES), each.get(REFUSALS))));
    return counts;
  }
}
