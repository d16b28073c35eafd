package dev.kvorum.kvnode.engine.disk;

import dev.kvorum.kvnode.engine.Batch;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;

/**
 * Estimates how many of an engine's bytes are of deleted and replaced pairs, by looking up the old
 * values of some changes. The libraries only count deletions, which says little where large values
 * and small rows of indexes are mixed. All sizes are without compression.
 *
 * <p>One thread at a time samples, any thread asks.
 */
public final class GarbageEstimate {

  /** About what the libraries store beside key and value. */
  private static final int PAIR_OVERHEAD_BYTES = 8;

  /** At least one of so many changes is looked up. A prime, since changes come in patterns. */
  private static final int STRIDE_MAX = 127;

  /** Where values are large, deletions are looked up more often: about once for these bytes. */
  private static final int SAMPLE_BYTES = 128 << 10;

  /** A smaller value may stand for a deletion, as in a leaderless keyspace. */
  private static final int MARKER_BYTES_MAX = 128;

  private final SplittableRandom random = new SplittableRandom(0);
  private long largePuts;

  /** The size of the largest pair that was seen lately. */
  private long largeBytes = SAMPLE_BYTES;

  private long liveBytes;
  private long freedBytes;

  /** The part of {@code freedBytes} that is known to be given back. */
  private long reclaimedBytes;

  /** The estimated effect of one batch. */
  public record Sample(long addedBytes, long freedBytes) {}

  public GarbageEstimate(long storedBytes) {
    liveBytes = storedBytes;
  }

  /**
   * @param before reads the state before the batch
   */
  public Sample sample(Batch batch, Function<byte[], Optional<byte[]>> before) {
    long added = 0;
    long freed = 0;
    for (Batch.Change change : batch.changes()) {
      int weight = weight(change);
      if (weight > 0) {
        long old = before.apply(change.key()).map(value -> bytes(change.key(), value)).orElse(0L);
        freed += weight * old;
        largeBytes = Math.max(old, largeBytes - largeBytes / 16);
      }
      if (change instanceof Batch.Put(byte[] key, byte[] value)) {
        added += bytes(key, value);
        largeBytes = Math.max(largeBytes, value.length);
      }
    }
    return new Sample(added, freed);
  }

  /** Called when the batch is applied. */
  public synchronized void add(Sample batch) {
    liveBytes = Math.max(0, liveBytes + batch.addedBytes() - batch.freedBytes());
    freedBytes += batch.freedBytes();
  }

  /** The garbage among the bytes that the engine stores now. */
  public synchronized long garbageBytes(long storedBytes) {
    liveBytes = Math.min(liveBytes, storedBytes);
    return Math.min(storedBytes - liveBytes, freedBytes - reclaimedBytes);
  }

  /** The bytes that are no garbage. */
  public synchronized long liveBytes() {
    return liveBytes;
  }

  /** Called before a compaction, for {@link #reclaimed}. */
  public synchronized long mark() {
    return freedBytes;
  }

  /** Records that all garbage from before the mark is gone. */
  public synchronized void reclaimed(long mark, long storedBytes) {
    reclaimedBytes = Math.max(reclaimedBytes, mark);
    liveBytes = Math.max(0, storedBytes - (freedBytes - reclaimedBytes));
  }

  /** The number of changes that this one stands for; 0 if it is not looked up. */
  private int weight(Batch.Change change) {
    if (change instanceof Batch.Put put && put.value().length > MARKER_BYTES_MAX) {
      return ++largePuts % STRIDE_MAX == 0 ? STRIDE_MAX : 0;
    }
    int stride = Math.clamp(SAMPLE_BYTES / largeBytes, 1, STRIDE_MAX);
    return random.nextInt(stride) == 0 ? stride : 0;
  }

  private static long bytes(byte[] key, byte[] value) {
    return (long) PAIR_OVERHEAD_BYTES + key.length + value.length;
  }
}
