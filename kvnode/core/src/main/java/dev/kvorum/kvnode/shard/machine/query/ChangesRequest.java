package dev.kvorum.kvnode.shard.machine.query;

import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Asks for the changes after some positions, which follow each other. One shard answers, for as
 * many of them as it owns from the first hash on.
 *
 * @param keys of which changes are wanted
 * @param rowsMax 0 to be told only how far the shard has come, confirmed by a majority
 * @param bytesMax of keys and values together, which the last change may exceed
 */
public record ChangesRequest(
    List<WatchPosition> positions,
    KeyRange keys,
    WatchedChanges changes,
    int rowsMax,
    int bytesMax) {
  /**
   * The {@code bytesMax} of a reader without room for a large value. It gets {@code Busy} instead
   * of a page of more than twice this size.
   */
  public static final int SMALL_PAGE_BYTES = 4 << 10;

  /**
   * A shard keeps so much time to prove that there were no changes. With no more it answers at
   * once.
   */
  public static final long CONFIRM_NANOS = Duration.ofSeconds(2).toNanos();

  public ChangesRequest {
    positions = List.copyOf(positions);
    if (positions.isEmpty() || !follow(positions) || rowsMax < 0 || bytesMax < 1) {
      throw new IllegalArgumentException(
          "%d rows and %d bytes from %s".formatted(rowsMax, bytesMax, positions));
    }
  }

  private static boolean follow(List<WatchPosition> positions) {
    return IntStream.range(1, positions.size())
        .allMatch(i -> positions.get(i - 1).range().to() == positions.get(i).range().from());
  }

  /** Whether the answer may wait until there is a change. */
  public boolean waits() {
    return rowsMax > 0;
  }

  /** Whether its reader has caught up. Only such a reader asks for a small page. */
  public boolean isForNextChange() {
    return bytesMax == SMALL_PAGE_BYTES;
  }

  /** Whether the reader has room for a page with so many bytes of keys and values. */
  public boolean hasRoomFor(int bytes) {
    return bytesMax != SMALL_PAGE_BYTES || bytes <= 2 * SMALL_PAGE_BYTES;
  }

  public HashRange range() {
    return new HashRange(positions.getFirst().range().from(), positions.getLast().range().to());
  }

  /** The request for what follows a page of this one. */
  public ChangesRequest after(ChangesResult.Page page) {
    return new ChangesRequest(page.advance(positions), keys, changes, rowsMax, bytesMax);
  }
}
