package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Linearizable reads that share a read index (safety rule A22), or the rounds among leaderless
 * replicas. They go to the shard of the first key, which answers the first of them, and as many
 * more as it can. The caller sends the others again.
 *
 * @param bytesMax of all values together; the first one may be larger
 */
public record ReadGroup(List<byte[]> keys, int bytesMax) {

  /** Throws {@link IllegalArgumentException} for a group without keys. */
  public ReadGroup {
    keys = List.copyOf(keys);
    if (keys.isEmpty()) {
      throw new IllegalArgumentException("a group of reads without a key");
    }
  }

  public static ReadGroup of(byte[] key) {
    return new ReadGroup(List.of(key), 0);
  }

  /**
   * Ends before a key of another shard, before a value that doesn't fit, and at the deadline. A
   * locked key is refused, also in each later read of the group. The caller repeats the first read
   * of that key, and might otherwise get a newer value for it than for the later one.
   */
  List<Outcome.OfRead> read(Function<byte[], ShardRead> engine, BooleanSupplier isOverdue) {
    List<Outcome.OfRead> outcomes = new ArrayList<>(keys.size());
    List<byte[]> locked = new ArrayList<>(0);
    long bytes = 0;
    for (byte[] key : keys) {
      if (!locked.isEmpty() && locked.stream().anyMatch(each -> Arrays.equals(each, key))) {
        outcomes.add(new Outcome.Locked());
        continue;
      }
      if (!(engine.apply(key) instanceof ShardRead.Answered(Outcome.OfRead outcome))) {
        break;
      }
      if (outcome instanceof Outcome.Locked) {
        locked.add(key);
      }
      bytes += outcome instanceof Outcome.Found found ? found.value().length : 0;
      if (bytes <= bytesMax || outcomes.isEmpty()) {
        outcomes.add(outcome);
      }
      if (bytes > bytesMax || isOverdue.getAsBoolean()) {
        break;
      }
    }
    return outcomes;
  }
}
