package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;

/** The rows of a shard in a cut, page by page. Each page is checked against the node's sum. */
public final class ShardPages implements Iterator<List<BackupRow>> {
  private final CutShard shard;
  private final IntFunction<RowPage> read;
  private final Function<String, RuntimeException> failure;
  private RowChecksum sum = RowChecksum.ZERO;
  private int number;
  private boolean hasMore = true;

  /**
   * @param read gives the page with a number
   * @param failure makes the exception for a damaged page from its message
   */
  public ShardPages(
      CutShard shard, IntFunction<RowPage> read, Function<String, RuntimeException> failure) {
    this.shard = shard;
    this.read = read;
    this.failure = failure;
  }

  @Override
  public boolean hasNext() {
    return hasMore;
  }

  /** A page may have no rows. */
  @Override
  public List<BackupRow> next() {
    RowPage page = read.apply(number++);
    if (!sum.plus(RowChecksum.of(page.rows())).equals(page.sum())) {
      throw failure.apply(
          "rows of the source's shard %s were damaged on their way".formatted(shard.id()));
    }
    sum = page.sum();
    hasMore = page.more();
    return page.rows();
  }
}
