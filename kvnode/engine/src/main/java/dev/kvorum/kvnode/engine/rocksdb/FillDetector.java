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

  /** The bytes of a round with which a filling begins. */
  private static final long BEGIN_BYTES = 512 << 10;

  /** It goes on with fewer, so that the family's settings don't flap. */
  private static final long GO_ON_BYTES = BEGIN_BYTES / 8;

  /** Reads are at most this part of the changes, and freed bytes this part of the added ones. */
  private static final int FEW_DIVISOR = 8;

  /** A scan searches every sorted run, while their filters spare a get most of them. */
  private static final int READS_PER_SCAN = 8;

  private final LongAdder reads = new LongAdder();
  private long changes;
  private long addedBytes;
  private long freedBytes;
  private int roundsLeft;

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
    return roundsLeft > 0;
  }

  /** Called about once a second. */
  synchronized void endRound() {
    boolean looksLikeFilling =
        reads.sumThenReset() <= changes / FEW_DIVISOR
            && freedBytes <= addedBytes / FEW_DIVISOR
            && addedBytes >= (isFilling() ? GO_ON_BYTES : BEGIN_BYTES);
    roundsLeft = looksLikeFilling ? END_ROUNDS : Math.max(0, roundsLeft - 1);
    changes = 0;
    addedBytes = 0;
    freedBytes = 0;
  }
}
