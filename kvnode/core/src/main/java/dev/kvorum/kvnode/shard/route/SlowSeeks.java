package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tells whether the scans of this node wait for the disk: whether most of the recent ones took much
 * longer than reading from memory does. Any thread; a lost sample doesn't matter.
 */
final class SlowSeeks {

  private static final long SEEK_NANOS = 150_000;
  private static final long ROW_NANOS = 20_000;
  private static final long BYTE_NANOS = 10;
  private static final int SCORE_MAX = 32;

  private final AtomicInteger score = new AtomicInteger();

  void record(ShardScan.Rows page, long nanos) {
    long expected = page.covered().size() * SEEK_NANOS;
    for (ScanResult.Row row : page.rows()) {
      expected += ROW_NANOS + row.valueBytes() * BYTE_NANOS;
    }
    int before = score.get();
    int after = Math.clamp(before + (nanos > expected ? 1L : -1L), 0, SCORE_MAX);
    if (after != before) {
      score.set(after);
    }
  }

  boolean areUsual() {
    return score.get() > SCORE_MAX / 2;
  }
}
