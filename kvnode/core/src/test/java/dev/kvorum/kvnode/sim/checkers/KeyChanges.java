package dev.kvorum.kvnode.sim.checkers;

import dev.kvorum.kvnode.sim.SimFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * The changes of each key, in the order in which a replica first applied them. The versions of one
 * key rise through all splits and merges; the versions of two keys don't show which changed first.
 */
public final class KeyChanges {

  /** A change of a key, which later reads may return. */
  public record Change(long version, boolean present) {}

  /**
   * @param moment counts the changes of all keys
   */
  private record Dated(Change change, long moment) {}

  private final Map<String, List<Dated>> byKey = new HashMap<>();
  private long moments;

  void add(String key, Change change) {
    List<Dated> ofKey = byKey.computeIfAbsent(key, _ -> new ArrayList<>());
    long last = ofKey.isEmpty() ? 0 : ofKey.getLast().change().version();
    SimFailure.check(change.version() > last, "versions never go back", key, change, last);
    ofKey.add(new Dated(change, ++moments));
  }

  List<Change> of(String key) {
    return dated(key).stream().map(Dated::change).toList();
  }

  Optional<Change> latest(String key) {
    List<Dated> ofKey = dated(key);
    return ofKey.isEmpty() ? Optional.empty() : Optional.of(ofKey.getLast().change());
  }

  /** Whether the key had this value at some time. */
  boolean contains(String key, Change sought) {
    return dated(key).stream().anyMatch(dated -> dated.change().equals(sought));
  }

  /** Whether the key was absent at some time since a version. */
  boolean wasAbsentSince(long version, String key) {
    return dated(key).stream()
        .map(Dated::change)
        .anyMatch(change -> change.version() >= version && !change.present());
  }

  /**
   * Whether all keys were as shown at one moment. That can only be when the newest of the values
   * was written, or when a missing key was deleted after that.
   *
   * @param shown the version of each key's value; 0 if it has none
   */
  boolean holdOnce(Map<String, Long> shown) {
    long newest =
        shown.entrySet().stream()
            .filter(entry -> entry.getValue() > 0)
            .mapToLong(entry -> momentOf(entry.getKey(), entry.getValue()))
            .max()
            .orElse(0);
    LongStream deletions =
        shown.entrySet().stream()
            .filter(entry -> entry.getValue() == 0)
            .flatMap(entry -> dated(entry.getKey()).stream())
            .filter(dated -> !dated.change().present())
            .mapToLong(Dated::moment);
    return LongStream.concat(LongStream.of(newest), deletions)
        .filter(moment -> moment >= newest)
        .anyMatch(
            moment ->
                shown.entrySet().stream()
                    .allMatch(entry -> versionAt(entry.getKey(), moment) == entry.getValue()));
  }

  /** How many changes there were so far. */
  long moments() {
    return moments;
  }

  /** As {@link #holdOnce}, for a moment from this one on. */
  boolean holdOnceSince(long first, Map<String, Long> shown) {
    return LongStream.rangeClosed(first, moments)
        .anyMatch(
            moment ->
                shown.entrySet().stream()
                    .allMatch(entry -> versionAt(entry.getKey(), moment) == entry.getValue()));
  }

  private List<Dated> dated(String key) {
    return byKey.getOrDefault(key, List.of());
  }

  /** When a version was written; after all moments if there was none. */
  private long momentOf(String key, long version) {
    return dated(key).stream()
        .filter(dated -> dated.change().version() == version)
        .mapToLong(Dated::moment)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  /** 0 if the key had no value. */
  private long versionAt(String key, long moment) {
    List<Dated> ofKey = dated(key);
    for (int i = ofKey.size() - 1; i >= 0; i--) { // from the end: most reads are of recent versions
      if (ofKey.get(i).moment() <= moment) {
        Change change = ofKey.get(i).change();
        return change.present() ? change.version() : 0;
      }
    }
    return 0;
  }
}
