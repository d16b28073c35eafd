package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.CutSource;
import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.shard.machine.BackupRow;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.PriorityQueue;

/** The rows of all shards of a keyspace in key order. It holds one page of each shard. */
final class MergedRows {

  private static final int PAGES_BYTES = 16 << 20;
  private static final int PAGE_BYTES_MIN = 64 << 10;

  /** Small enough that a page delays no other message between two nodes for long. */
  private static final int PAGE_BYTES_MAX = 256 << 10;

  private final CutSource source;
  private final int pageBytes;
  private final PriorityQueue<ShardRows> unfinished =
      new PriorityQueue<>(
          Comparator.comparing(shard -> shard.rows.getFirst().key(), Arrays::compareUnsigned));
  private RowChecksum sum = RowChecksum.ZERO;

  MergedRows(CutSource source, CutKeyspace keyspace) {
    this.source = source;
    pageBytes =
        Math.clamp(
            PAGES_BYTES / Math.max(1, keyspace.shards().size()), PAGE_BYTES_MIN, PAGE_BYTES_MAX);
    keyspace.shards().forEach(shard -> new ShardRows(shard).goOn());
  }

  boolean hasNext() {
    return !unfinished.isEmpty();
  }

  BackupRow next() {
    ShardRows first = unfinished.remove();
    BackupRow row = first.rows.removeFirst();
    first.goOn();
    return row;
  }

  /** After the last row: the sum of all, as the source has computed it. */
  RowChecksum sum() {
    return sum;
  }

  private final class ShardRows {

    private final CutShard shard;
    private final Deque<BackupRow> rows = new ArrayDeque<>();
    private int nextPage;
    private boolean more = true;

    ShardRows(CutShard shard) {
      this.shard = shard;
    }

    void goOn() {
      while (rows.isEmpty() && more) {
        RowPage page = source.page(shard, nextPage++, pageBytes);
        rows.addAll(page.rows());
        more = page.more();
        if (!more) {
          sum = sum.plus(page.sum());
        }
      }
      if (!rows.isEmpty()) {
        unfinished.add(this);
      }
    }
  }
}
