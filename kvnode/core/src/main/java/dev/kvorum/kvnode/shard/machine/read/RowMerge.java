package dev.kvorum.kvnode.shard.machine.read;

import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.query.Projection;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.IntPredicate;

/** Merges the rows of shards into one page, and reads at most one more key of each. */
public final class RowMerge {

  /** The engine reads values that a page leaves out, too: this bounds the time of a page. */
  private static final StepSize LEFT_OUT_BYTES_MAX =
      new StepSize("bytes left out of a page", 16 << 20, 8);

  /** The heap of rows is reserved when it has come to so much. */
  private static final int RESERVED_BYTES_MIN = 4 << 10;

  private RowMerge() {}

  /**
   * @param reserve gets the heap of the rows as they are read; if it refuses, the page ends
   */
  public static ShardScan page(List<ShardRows> shards, ScanRequest request, IntPredicate reserve) {
    if (shards.isEmpty()) {
      return new ShardScan.KeyNotInShard();
    }
    List<HashRange> covered = new ArrayList<>(shards.size());
    Comparator<byte[]> order = request.order();
    var waiting =
        new PriorityQueue<ShardRows>(
            shards.size(), (left, right) -> order.compare(left.key(), right.key()));
    for (ShardRows shard : shards) {
      covered.add(shard.covered());
      advance(shard, waiting);
    }
    Projection projection = request.projection();
    List<ScanResult.Row> rows = new ArrayList<>();
    long bytes = 0;
    long leftOutBytes = 0;
    int leftOutBytesMax = LEFT_OUT_BYTES_MAX.get();
    int unreservedBytes = 0;
    boolean isFull = false;
    for (ShardRows first = waiting.poll(); first != null; first = waiting.poll()) {
      if (rows.isEmpty() || !projection.areInOneFolder(rows.getLast().key(), first.key())) {
        if (isFull) {
          return new ShardScan.Rows(covered, rows, ShardScan.Rest.MORE);
        }
        ScanResult.Row row = first.row();
        rows.add(row);
        bytes += row.bytes();
        leftOutBytes += row.valueBytes() - row.value().length;
        unreservedBytes += row.heapBytes();
        if (unreservedBytes >= RESERVED_BYTES_MIN) {
          isFull = !reserve.test(unreservedBytes);
          unreservedBytes = 0;
        }
        isFull |=
            rows.size() >= request.rowsMax()
                || bytes >= request.bytesMax()
                || leftOutBytes >= leftOutBytesMax;
        if (isFull && !waiting.isEmpty() && !projection.hasFolders()) {
          continue; // another shard shows that there is more
        }
      }
      advance(first, waiting);
    }
    return new ShardScan.Rows(covered, rows, ShardScan.Rest.NOTHING);
  }

  /** Only the shard that comes first holds a large value. */
  private static void advance(ShardRows shard, PriorityQueue<ShardRows> waiting) {
    if (shard.advance()) {
      ShardRows before = waiting.peek();
      waiting.add(shard);
      if (before != null) {
        (shard.equals(waiting.peek()) ? before : shard).dropLargeValue();
      }
    }
  }
}
