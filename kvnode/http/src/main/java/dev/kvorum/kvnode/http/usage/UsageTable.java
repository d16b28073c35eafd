package dev.kvorum.kvnode.http.usage;

import dev.kvorum.client.admin.TopInfo.Counts;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/** Counts for a bounded number of names. Thread-safe. */
final class UsageTable {
  /** More than a cluster has users or keyspaces at one time. */
  static final int NAMES_MAX = 512;

  static final String OTHERS = "(others)";

  private final Map<String, Adders> byName = new ConcurrentHashMap<>();

  private record Adders(LongAdder requests, LongAdder bytes, LongAdder refusals) {}

  void add(String name, Counts counts) {
    Adders adders = byName.get(name);
    if (adders == null) {
      adders =
          byName.computeIfAbsent(
              byName.size() < NAMES_MAX ? name : OTHERS,
              _ -> new Adders(new LongAdder(), new LongAdder(), new LongAdder()));
    }
    adders.requests().add(counts.requests());
    adders.bytes().add(counts.bytes());
    if (counts.refusals() > 0) {
      adders.refusals().add(counts.refusals());
    }
  }

  void removeIf(Predicate<String> isGone) {
    byName.keySet().removeIf(isGone);
  }

  Map<String, Counts> counts() {
    Map<String, Counts> counts = new TreeMap<>();
    byName.forEach(
        (name, each) ->
            counts.put(
                name,
                new Counts(each.requests().sum(), each.bytes().sum(), each.refusals().sum())));
    return counts;
  }
}
