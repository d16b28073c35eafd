package dev.kvorum.kvnode.watch;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.fair.FairPool;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Reads for one watch what the feed doesn't have for it. It runs on the watch's thread, one page at
 * a time, and waits its turn for the memory of each.
 */
final class CatchUp {
  /** The buffers that encode a page for a client. */
  private static final int ENCODER_BYTES = 48 << 10;

  private final Watches watches;
  private final WatchedKeyspace keyspace;
  private final byte[] prefix;
  private final KeyRange keys;
  private final WatchOutput output;
  private final Clock clock;

  /**
   * Spent on refused reads since the last success. Waits for memory or for the client don't count.
   */
  private long silentNanos;

  CatchUp(Watches watches, WatchedKeyspace keyspace, byte[] prefix, WatchOutput output) {
    this.watches = watches;
    this.keyspace = keyspace;
    this.prefix = prefix;
    keys = KeyRange.prefix(prefix);
    this.output = output;
    clock = keyspace.context().clock();
  }

  /** Tells the existing keys of a range. The cursor was taken before (safety rule A14). */
  void list(KeyRange unlisted) throws IOException {
    output.beginList();
    Optional<KeyRange> rest = Optional.of(unlisted).filter(range -> !range.isEmpty());
    while (rest.isPresent() && output.goesOn()) {
      rest = listPage(rest.get());
    }
    while (output.goesOn() && isServed()) {
      long begun = clock.nanos();
      WatchedKeyspace.Probe present = watches.present(keyspace);
      if (present.result() instanceof ChangesResult.Page) {
        silentNanos = 0;
        output.endList(present.cursor());
        return;
      }
      refused(FeedEnd.of(present.result(), HashRange.ALL), begun);
    }
  }

  /** Returns the keys that are left. */
  private Optional<KeyRange> listPage(KeyRange rest) throws IOException {
    try (var turn =
        watches.memory().ownPages().enqueue(Requester.current(), WatchMemory.READ_BYTES)) {
      if (!await(turn)) {
        return Optional.of(rest);
      }
      long begun = clock.nanos();
      if (!(keyspace.readKeys(rest) instanceof ScanResult.Page page)) {
        turn.shrinkTo(0);
        refused(Optional.empty(), begun);
        return Optional.of(rest);
      }
      List<KeyChange> puts =
          page.rows().stream()
              .map(row -> new KeyChange(KeyChange.Type.PUT, row.key(), row.value(), row.version()))
              .toList();
      turn.shrinkTo(WatchMemory.bytesOf(puts) + ENCODER_BYTES);
      silentNanos = 0;
      if (isServed()) {
        output.tellKeys(
            puts,
            index ->
                resumesAt(page, index).map(next -> new ListCursor(output.cursor(), prefix, next)));
      }
      return page.more();
    }
  }

  /**
   * Returns the key at which the list goes on if it breaks after this row. Usually only the last
   * row of a page has one. A watch of all changes needs one for each row. Otherwise:
   *
   * <ol>
   *   <li>The client gets version 5 of a key, and the list breaks before the end of the page.
   *   <li>The key is written twice. The list goes on, and repeats the key with version 7.
   *   <li>The change to version 6 follows the list, and the client drops it as a repeat.
   * </ol>
   */
  private Optional<byte[]> resumesAt(ScanResult.Page page, int index) {
    if (keyspace.changes() == WatchedChanges.ALL) {
      byte[] key = page.rows().get(index).key();
      return Optional.of(KeyRange.successor(key));
    }
    return page.more().filter(_ -> index == page.rows().size() - 1).map(KeyRange::start);
  }

  /** Tells one page of each shard in which the cursor is below what the client may have seen. */
  void readRound() throws IOException {
    long silentBefore = silentNanos;
    Optional<HashRange> range = output.cursor().firstBehind(0);
    while (range.isPresent() && output.goesOn()) {
      long end = readPage(range.get());
      range = output.cursor().firstBehind(end);
    }
    if (silentNanos == silentBefore) {
      silentNanos = 0;
    }
  }

  /** Returns the end of the hashes that have had their turn. */
  private long readPage(HashRange range) throws IOException {
    try (var turn =
        watches.memory().ownPages().enqueue(Requester.current(), WatchMemory.READ_BYTES)) {
      if (!await(turn)) {
        return HashRange.END;
      }
      long begun = clock.nanos();
      ChangesResult result = keyspace.readChanges(output.cursor().in(range), keys);
      if (!(result instanceof ChangesResult.Page page)) {
        turn.shrinkTo(0);
        refused(FeedEnd.of(result, range), begun);
        return range.to();
      }
      turn.shrinkTo(WatchMemory.bytesOf(page.changes()) + ENCODER_BYTES);
      if (isServed()) {
        output.tell(page);
      }
      return page.covered().to();
    }
  }

  /** False if the watch ends first. */
  private boolean await(FairPool.Turn turn) throws IOException {
    while (!turn.await(clock.nanos() + WatchedKeyspace.CHECK_INTERVAL_NANOS)) {
      if (!output.goesOn()) {
        return false;
      }
    }
    return true;
  }

  /**
   * Ends the watch if its keyspace was dropped: a page may then be of another one with that name.
   */
  private boolean isServed() throws IOException {
    if (keyspace.shards().isEmpty()) {
      output.end(keyspace.endWithoutShards());
      return false;
    }
    return true;
  }

  private void refused(Optional<FeedEnd> end, long begunNanos) throws IOException {
    if (!isServed()) {
      return;
    }
    if (end.isPresent()) {
      output.end(end.get());
      return;
    }
    long until = clock.nanos() + WatchedKeyspace.REFUSED_PAUSE_NANOS;
    while (until - clock.nanos() > 0 && !output.isOver()) { // the feed wakes this thread, too
      clock.parkNanos(this, until - clock.nanos());
    }
    silentNanos += clock.nanos() - begunNanos;
    if (silentNanos > WatchedKeyspace.SILENCE_NANOS_MAX) {
      output.end(new FeedEnd.Stopped());
    }
  }
}
