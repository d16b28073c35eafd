package dev.kvorum.kvnode.meta.shards;

import java.util.List;
import java.util.stream.Stream;

/**
 * The result of the last whole comparison of a shard's replicas, and the attempts that have failed
 * since.
 *
 * @param round the {@link dev.kvorum.kvnode.meta.ClusterState#comparisonRound} when that comparison
 *     began
 * @param atMillis when it ended, by the clock of meta's leader; 0 if there was none
 * @param suspects the ids of the replicas that differed or could not be read.
 * @param keys the first that differed
 * @param outdated whether a suspect has left since, or a replica was replaced
 */
public record ShardComparison(
    long round,
    long atMillis,
    List<Long> suspects,
    List<DifferingKey> keys,
    boolean outdated,
    Failure failure) {
  public static final int KEYS_MAX = 5;

  /** Of a shard that was never compared. */
  public static final ShardComparison NONE = of(0, 0, List.of(), List.of());

  /**
   * The last of the attempts that have ended without a result.
   *
   * @param count of those in a row
   */
  public record Failure(long round, long atMillis, int count, String why) {
    public static final Failure NONE = new Failure(0, 0, 0, "");
  }

  public ShardComparison {
    suspects = List.copyOf(suspects);
    keys = List.copyOf(keys);
  }

  /** A new result. */
  public static ShardComparison of(
      long round, long atMillis, List<Long> suspects, List<DifferingKey> keys) {
    return new ShardComparison(round, atMillis, suspects, keys, false, Failure.NONE);
  }

  public boolean hasResult() {
    return atMillis != 0;
  }

  public boolean hasFailed() {
    return failure.count() > 0;
  }

  /** The last round that this shard has had its turn in, with or without a result. */
  public long triedRound() {
    return Math.max(round, failure.round());
  }

  public ShardComparison failed(long failedRound, long failedAtMillis, String why) {
    var next = new Failure(failedRound, failedAtMillis, failure.count() + 1, why);
    return new ShardComparison(round, atMillis, suspects, keys, outdated, next);
  }

  /** The shard is to be compared again at once, whatever has failed before. */
  public ShardComparison afterRepair(ShardDescriptor rest) {
    List<Long> left = rest.suspects().stream().map(Placement::replica).toList();
    return new ShardComparison(
        round, atMillis, left, left.isEmpty() ? List.of() : keys, true, Failure.NONE);
  }

  /** This result for a shard whose replicas have copied the data of their neighbours on a node. */
  public ShardComparison copied(ShardDescriptor from, ShardDescriptor to) {
    List<Long> copies =
        from.suspects().stream()
            .flatMap(place -> to.placeOn(place.node()).stream())
            .map(Placement::replica)
            .toList();
    return new ShardComparison(round, atMillis, copies, keys, outdated, failure);
  }

  /** The result of two shards that have become one: as old as the older, with all suspects. */
  public ShardComparison united(ShardComparison other) {
    return new ShardComparison(
        Math.min(round, other.round),
        Math.min(atMillis, other.atMillis),
        Stream.concat(suspects.stream(), other.suspects.stream()).distinct().toList(),
        Stream.concat(keys.stream(), other.keys.stream()).distinct().limit(KEYS_MAX).toList(),
        outdated || other.outdated,
        hasFailed() ? failure : other.failure);
  }
}
