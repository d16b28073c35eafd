package dev.kvorum.kvnode.http.usage;

import dev.kvorum.client.admin.TopInfo.Counts;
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

  // One array for each name, so that a request touches one line of the processor's cache.
  private static final int REQUESTS = 0;
  private static final int BYTES = 1;
  private static final int REFUSALS = 2;

  void add(String name, Counts counts) {
    AtomicLongArray sums = byName.get(name);
    if (sums == null) {
      sums =
          byName.computeIfAbsent(
              byName.size() < NAMES_MAX ? name : OTHERS, _ -> new AtomicLongArray(REFUSALS + 1));
    }
    sums.addAndGet(REQUESTS, counts.requests());
    sums.addAndGet(BYTES, counts.bytes());
    if (counts.refusals() > 0) {
      sums.addAndGet(REFUSALS, counts.refusals());
    }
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
