package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.read.ShardView;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the view of one shard page by page, and sums up its rows. A reader gets the next page, the
 * last one again, or the first: so the sum of the last page is that of all rows. Thread-safe.
 */
public final class ShardViewPager implements AutoCloseable {

  /** The begin of a page. */
  private record Position(
      int page, PageQuery query, byte[] key, RowChecksum sumBefore, long bytesBefore) {}

  private final ShardView view;
  private final ShardView.Selection selection;

  /** Besides the first page. */
  private List<Position> readable = List.of();

  private boolean isClosed;
  private volatile long readBytes;
  private volatile boolean hasReadAll;

  public ShardViewPager(ShardView view, ShardView.Selection selection) {
    this.view = view;
    this.selection = selection;
  }

  /**
   * A page of all keys; empty if it is out of turn, before the commits are set, and after the view
   * was closed.
   */
  public synchronized Optional<RowPage> read(int page, int bytesMax) {
    return position(page, PageQuery.ALL_KEYS).flatMap(position -> read(position, bytesMax));
  }

  synchronized CutReply read(CutRequest.ReadPage request, int bytesMax) {
    Optional<Position> position = position(request.page(), request.query());
    if (position.isEmpty()) {
      return new CutReply.Gone();
    }
    return read(position.get(), bytesMax)
        .map(page -> request.sumOnly() ? page.withoutRows() : page)
        .<CutReply>map(page -> new CutReply.Page(page.encode()))
        .orElseGet(CutReply.HistoryGone::new);
  }

  private Optional<Position> position(int page, PageQuery query) {
    if (isClosed || !view.isReadable()) {
      return Optional.empty();
    }
    return page == 0
        ? Optional.of(new Position(0, query, new byte[0], RowChecksum.ZERO, 0))
        : readable.stream()
            .filter(each -> each.page() == page && each.query().equals(query))
            .findFirst();
  }

  /** Empty before the commits are set, and after the view was closed. */
  synchronized Optional<ShardScan> scan(ScanRequest request) {
    return isClosed || !view.isReadable() ? Optional.empty() : Optional.of(view.scan(request));
  }

  /** Doesn't wait for a page that is being read. */
  ByteProgress progress(long expectedBytes) {
    return new ByteProgress(readBytes, hasReadAll ? 0 : expectedBytes);
  }

  Map<AttemptId, Tickets> decisionsOf(List<AttemptId> attempts) {
    return view.decisionsOf(attempts);
  }

  void setCommits(Map<AttemptId, Tickets> commits) {
    view.setCommits(commits);
  }

  /** Empty if the history lacks changes that the page is to have. */
  private Optional<RowPage> read(Position position, int bytesMax) {
    return rows(position.query(), position.key(), bytesMax).map(found -> page(position, found));
  }

  private Optional<ShardView.Rows> rows(PageQuery query, byte[] from, int bytesMax) {
    return switch (query.content()) {
      case RETRY_RECORDS -> Optional.of(view.readRetryRecords(from, bytesMax));
      case PERMANENT_KEYS -> Optional.of(view.read(selection, from, bytesMax).withoutTtls());
      case KEYS, KEYS_AND_DEADLINES -> {
        if (query.after().isEmpty()) {
          yield Optional.of(view.read(selection, from, bytesMax));
        }
        yield query.content() == PageQuery.Content.KEYS
            ? view.readChanges(selection, query.after(), from, bytesMax)
            : view.readChangesAndDeadlines(selection, query.after(), from, bytesMax);
      }
    };
  }

  private RowPage page(Position position, ShardView.Rows found) {
    RowChecksum sum = position.sumBefore().plus(RowChecksum.of(found.rows()));
    readBytes = position.bytesBefore() + found.rows().stream().mapToLong(BackupRow::bytes).sum();
    hasReadAll = found.next().isEmpty();
    readable =
        found
            .next()
            .map(
                key ->
                    List.of(
                        position,
                        new Position(position.page() + 1, position.query(), key, sum, readBytes)))
            .orElseGet(() -> List.of(position));
    return new RowPage(found.rows(), sum, found.next().isPresent());
  }

  @Override
  public synchronized void close() {
    if (!isClosed) {
      isClosed = true;
      view.close();
    }
  }
}
