package dev.kvorum.kvnode.engine.rocksdb;

import dev.kvorum.kvnode.engine.disk.GarbageEstimate;
import java.util.concurrent.atomic.LongAdder;

/**
 * Notices that a family is being filled, as by a restore or an import: it grows quickly, loses few
 * pairs, and is hardly read. A compaction then frees no space and speeds up no read. Thread-safe.
 */
final class FillDetector {

  /** A filling ends after so many rounds that don't look like one. */
  static final int END_ROUNDS = 3;

  /**
   * A filling begins when rounds that look like one have added so many bytes. A few large values
   * must not begin one: at each change of settings, RocksDB writes those of all families to a file.
   */
  private static final long BEGIN_BYTES = 8 << 20;

  /** The least that each of those rounds adds. */
  private static final long ROUND_BYTES_MIN = 512 << 10;

  /** A filling goes on with less, so that the family's settings don't flap. */
  private static final long GO_ON_BYTES = ROUND_BYTES_MIN / 8;

  /** Reads are at most this part of the changes, and freed bytes this part of the added ones. */
  private static final int FEW_DIVISOR = 8;

  /** A scan searches every sorted run, while their filters spare a get most of them. */
  private static final int READS_PER_SCAN = 8;

  private final LongAdder reads = new LongAdder();
  private long changes;
  private long addedBytes;
  private long freedBytes;
  private int roundsLeft;
  private long filledBytes;

  void countGet() {
    reads.increment();
  }

  void countScan() {
    reads.add(READS_PER_SCAN);
  }

  synchronized void written(int batchChanges, GarbageEstimate.Sample batch) {
    changes += batchChanges;
    addedBytes += batch.addedBytes();
    freedBytes += batch.freedBytes();
  }

  synchronized boolean isFilling() {
    return filledBytes >= BEGIN_BYTES;
  }

  /** Called about once a second. */
  synchronized void endRound() {
    boolean looksLikeFilling =
        reads.sumThenReset() <= changes / FEW_DIVISOR
            && freedBytes <= addedBytes / FEW_DIVISOR
            && addedBytes >= (isFilling() ? GO_ON_BYTES : ROUND_BYTES_MIN);
    if (looksLikeFilling) {
      roundsLeft = END_ROUNDS;
      filledBytes += addedBytes;
    } else if (roundsLeft > 0 && --roundsLeft == 0) {
      filledBytes = 0;
    }
    changes = 0;
    addedBytes = 0;
    freedBytes = 0;
  }
}
