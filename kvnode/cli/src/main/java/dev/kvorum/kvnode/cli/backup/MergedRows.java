package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.CutSource;
import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.Optional;
import java.util.PriorityQueue;

/**
 * The rows of all shards of a keyspace in key order. It holds one page of each shard, and reads a
 * few ahead.
 */
final class MergedRows implements AutoCloseable {

  private static final int REQUESTS_MAX = 4;
  private static final int AHEAD_MAX = 16;

  private static final int PAGES_BYTES = 16 << 20;
  private static final int PAGE_BYTES_MIN = 64 << 10;

  /** Small enough that a page delays no other message between two nodes for long. */
  private static final int PAGE_BYTES_MAX = 256 << 10;

  /**
   * On an idle cluster, the pages of all shards may grow until they have so many bytes together.
   */
  private static final int LARGE_PAGES_BYTES = 4 << 20;

  private final CutSource source;
  private final int shards;
  private final Workers workers = new Workers("pages", REQUESTS_MAX);
  private final Deque<ShardRows> unbegun = new ArrayDeque<>();
  private final PriorityQueue<ShardRows> unfinished =
      new PriorityQueue<>(
          Comparator.comparing(shard -> shard.rows.getFirst().key(), Arrays::compareUnsigned));
  private int pagesAhead;
  private RowChecksum sum = RowChecksum.ZERO;

  MergedRows(CutSource source, CutKeyspace keyspace) {
    this.source = source;
    shards = keyspace.shards().size();
    keyspace.shards().forEach(shard -> unbegun.add(new ShardRows(shard)));
  }

  boolean hasNext() throws IOException {
    while (!unbegun.isEmpty()) {
      unbegun.remove().goOn();
    }
    return !unfinished.isEmpty();
  }

  /** After {@link #hasNext}. */
  BackupRow next() throws IOException {
    ShardRows first = unfinished.remove();
    BackupRow row = first.rows.removeFirst();
    first.goOn();
    return row;
  }

  /** After the last row: the sum of all, as the source has computed it. */
  RowChecksum sum() {
    return sum;
  }

  @Override
  public void close() {
    workers.close();
  }

  private int pageBytes() {
    int bytes = Math.clamp(PAGES_BYTES / shards, PAGE_BYTES_MIN, PAGE_BYTES_MAX);
    return source.mayHurry()
        ? Math.clamp(LARGE_PAGES_BYTES / shards, bytes, RowPage.BYTES_MAX)
        : bytes;
  }

  private final class ShardRows {

    private final CutShard shard;
    private final Deque<BackupRow> rows = new ArrayDeque<>();
    private Optional<Workers.Task<RowPage, RuntimeException>> ahead = Optional.empty();
    private int nextPage;
    private int pageRows;
    private boolean more = true;

    ShardRows(CutShard shard) {
      this.shard = shard;
      readAhead();
    }

    void goOn() throws IOException {
      while (rows.isEmpty() && more) {
        readAhead();
        RowPage page = ahead.orElseThrow().get();
        ahead = Optional.empty();
        pagesAhead--;
        rows.addAll(page.rows());
        pageRows = rows.size();
        more = page.more();
        if (!more) {
          sum = sum.plus(page.sum());
        }
      }
      // Among many shards, those go first whose page is about to end.
      if (pagesAhead < AHEAD_MAX && rows.size() * shards <= pageRows * AHEAD_MAX / 2) {
        readAhead();
      }
      if (!rows.isEmpty()) {
        unfinished.add(this);
      }
    }

    private void readAhead() {
      if (more && ahead.isEmpty()) {
        int number = nextPage++;
        ahead = Optional.of(workers.start(() -> source.page(shard, number, pageBytes())));
        pagesAhead++;
      }
    }
  }
}
