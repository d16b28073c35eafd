package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.shard.machine.ScanRequest;
import dev.kvorum.kvnode.shard.machine.ShardView;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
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
  private record Position(int page, byte[] key, RowChecksum sumBefore) {}

  private static final Position FIRST = new Position(0, new byte[0], RowChecksum.ZERO);

  private final ShardView view;
  private final ShardView.Selection selection;
  private List<Position> readable = List.of(FIRST);

  public ShardViewPager(ShardView view, ShardView.Selection selection) {
    this.view = view;
    this.selection = selection;
  }

  /**
   * Empty for a page that is out of turn, before the commits are set, and after the view was
   * closed.
   */
  public synchronized Optional<RowPage> read(int page, int bytesMax) {
    return readable.stream()
        .filter(position -> position.page() == page && view.isReadable())
        .findFirst()
        .map(position -> read(position, bytesMax));
  }

  /** Empty before the commits are set, and after the view was closed. */
  synchronized Optional<ShardScan> scan(ScanRequest request) {
    return readable.isEmpty() || !view.isReadable()
        ? Optional.empty()
        : Optional.of(view.scan(request));
  }

  Map<AttemptId, Tickets> decisionsOf(List<AttemptId> attempts) {
    return view.decisionsOf(attempts);
  }

  void setCommits(Map<AttemptId, Tickets> commits) {
    view.setCommits(commits);
  }

  private RowPage read(Position position, int bytesMax) {
    ShardView.Rows found = view.read(selection, position.key(), bytesMax);
    RowChecksum sum = position.sumBefore().plus(RowChecksum.of(found.rows()));
    readable =
        found
            .next()
            .map(key -> List.of(FIRST, position, new Position(position.page() + 1, key, sum)))
            .orElseGet(() -> List.of(FIRST, position));
    return new RowPage(found.rows(), sum, found.next().isPresent());
  }

  @Override
  public synchronized void close() {
    if (!readable.isEmpty()) {
      readable = List.of();
      view.close();
    }
  }
}
