package dev.kvorum.kvnode.sim.clients;

import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.sim.checkers.KeyChanges.Change;
import dev.kvorum.kvnode.sim.checkers.KeyHistory;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The keys of {@link RangeClient}, whose history only that client checks. */
public record RangeKeys(KeyHistory history) {

  private static final String ROOT = "range/";

  public static final List<String> ALL =
      Stream.of(
              "a", "a/1", "a/2", "a/x/1", "a/x/2", "b", "c/1", "c/2", "{t", "{t}/1", "{t}/2",
              "{u}/1", "{}/1", "{}/2")
          .map(ROOT::concat)
          .toList();

  public static boolean has(byte[] key) {
    return text(key).startsWith(ROOT);
  }

  static String somePrefix(SplittableRandom random) {
    return ROOT + List.of("", "", "a/", "c", "{t}", "{t", "{}").get(random.nextInt(7));
  }

  /** Always the same, so that a listing knows its size. */
  static byte[] valueOf(String key) {
    return new byte[ALL.indexOf(key) + 1];
  }

  static String text(byte[] key) {
    return new String(key, StandardCharsets.UTF_8);
  }

  /** The last write of each key of a range that exists now. */
  Map<String, Change> presentIn(KeyRange range) {
    Map<String, Change> present = new TreeMap<>();
    for (String key : ALL) {
      history
          .latest(key)
          .filter(change -> change.present() && range.contains(SimClient.bytes(key)))
          .ifPresent(change -> present.put(key, change));
    }
    return present;
  }

  List<String> unchangedSince(Map<String, Change> before) {
    return before.keySet().stream()
        .filter(key -> history.latest(key).equals(Optional.of(before.get(key))))
        .toList();
  }
}
