package dev.kvorum.kvnode.heap;

import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Counts and sizes by their names, which a test for growth compares. A missing one is 0. */
public final class Amounts {
  private static final String BYTES = "bytes of ";

  private final Map<String, Long> byName = new TreeMap<>();

  public void count(String name, long more) {
    byName.merge(name, more, Long::sum);
  }

  public void addBytes(String name, long more) {
    count(BYTES + name, more);
  }

  /** Files whose paths differ only in their numbers are counted together. */
  public void addFile(String path, long bytes) {
    String name = "files " + path.replaceAll("[0-9][0-9a-f]*", "#");
    count(name, 1);
    addBytes(name, bytes);
  }

  public void addAll(Amounts others, String suffix) {
    others.byName.forEach((name, amount) -> count(name + suffix, amount));
  }

  /**
   * Describes each amount that has risen too far from each age to the next. It compares the highest
   * sample of an age with the lowest one of the next. So a log may fill and empty, and a cache may
   * fill once.
   *
   * @param ages the samples of each age, the youngest first
   */
  public static List<String> grown(List<List<Amounts>> ages, long countMax, long bytesMax) {
    return ages.getLast().getFirst().byName.keySet().stream()
        .filter(name -> !isLateCache(ages, name))
        .filter(name -> smallestRise(ages, name) > (name.startsWith(BYTES) ? bytesMax : countMax))
        .map(name -> name + ": " + ages.stream().map(age -> values(age, name).getMin()).toList())
        .toList();
  }

  /** A buffer that is made late and once replaced by a larger one has risen twice too. */
  private static boolean isLateCache(List<List<Amounts>> ages, String name) {
    return name.startsWith(BYTES) && values(ages.getFirst(), name).getMax() == 0;
  }

  private static long smallestRise(List<List<Amounts>> ages, String name) {
    return IntStream.range(1, ages.size())
        .mapToLong(
            age -> values(ages.get(age), name).getMin() - values(ages.get(age - 1), name).getMax())
        .min()
        .orElseThrow();
  }

  private static LongSummaryStatistics values(List<Amounts> samples, String name) {
    return samples.stream()
        .mapToLong(sample -> sample.byName.getOrDefault(name, 0L))
        .summaryStatistics();
  }
}
