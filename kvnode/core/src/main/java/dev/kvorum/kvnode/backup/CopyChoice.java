package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.meta.shards.HashRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * Chooses the newest copy of each hash, among salvaged disks and among survivors (safety rule B15).
 * Pure.
 *
 * <ol>
 *   <li>Of two copies of one shard, the one with the newer log counts, as in an election.
 *   <li>Of two shards, the younger one counts: it was split off the older one, or has replaced it.
 *       But the older shard counts if its committed version is higher, because it has then absorbed
 *       the younger one.
 * </ol>
 *
 * <p>The second step is right because a hash has one shard at a time, and committed versions never
 * fall when it passes to the next one. A child begins with the version of its parent, and a merge
 * or a recovery goes on above all earlier versions. Uncommitted entries raise neither the id of a
 * shard nor its committed version.
 *
 * @param describe gives the facts about what the caller calls a copy
 */
public record CopyChoice<T>(Function<T, ShardCopy> describe) {

  /** Of two equal logs, the copy that has come further or knows more is the better one. */
  private static final Comparator<ShardCopy> BY_LOG =
      Comparator.comparing(ShardCopy::log)
          .thenComparingLong(ShardCopy::version)
          .thenComparingLong(copy -> copy.committedVersion().min());

  /** The hashes that a copy gets. */
  public record Piece<T>(HashRange range, T copy) {}

  /** The pieces don't overlap, and are in the order of their hashes. */
  public List<Piece<T>> pieces(List<T> copies) {
    return pieces(copies, this::newest);
  }

  /**
   * @param choose gets all copies of some hashes. It may pass over some before it asks for the
   *     {@link #newest}
   */
  public List<Piece<T>> pieces(List<T> copies, Function<List<T>, T> choose) {
    long[] bounds =
        copies.stream()
            .map(this::rangeOf)
            .flatMapToLong(range -> LongStream.of(range.from(), range.to()))
            .distinct()
            .sorted()
            .toArray();
    List<Piece<T>> pieces = new ArrayList<>();
    for (int i = 1; i < bounds.length; i++) {
      var range = new HashRange(bounds[i - 1], bounds[i]);
      List<T> rivals =
          copies.stream().filter(copy -> rangeOf(copy).intersect(range).isPresent()).toList();
      if (rivals.isEmpty()) {
        continue;
      }
      T chosen = choose.apply(rivals);
      boolean goesOn = !pieces.isEmpty() && pieces.getLast().copy().equals(chosen);
      pieces.add(new Piece<>(goesOn ? pieces.removeLast().range().join(range) : range, chosen));
    }
    return pieces;
  }

  /**
   * @param rivals at least one; all have a hash in common. Of equal ones the first is chosen
   */
  public T newest(List<T> rivals) {
    return newestOfEachShard(rivals).reversed().stream()
        .reduce(
            (younger, older) ->
                describe.apply(older).isProvenNewerThan(describe.apply(younger)) ? older : younger)
        .orElseThrow();
  }

  /** The first step of the rule. The oldest shard comes first. */
  public List<T> newestOfEachShard(List<T> rivals) {
    BinaryOperator<T> newer = BinaryOperator.maxBy(Comparator.comparing(describe, BY_LOG));
    Map<Long, T> byShard = new TreeMap<>();
    rivals.forEach(copy -> byShard.merge(describe.apply(copy).shard(), copy, newer));
    return List.copyOf(byShard.values());
  }

  private HashRange rangeOf(T copy) {
    return describe.apply(copy).range();
  }
}
