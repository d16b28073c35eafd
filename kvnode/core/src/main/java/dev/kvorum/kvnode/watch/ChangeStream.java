package dev.kvorum.kvnode.watch;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the changes of a prefix on to one client, on the thread that has opened it.
 *
 * <ol>
 *   <li>It subscribes to the keyspace's {@link ChangeFeed}, which queues pages from its own cursor
 *       on.
 *   <li>It reads for itself up to that cursor, and up to all that the client may have seen. Then
 *       each change of the feed is either told already, or newer than what the client knows.
 *   <li>It tells the feed's pages. If the feed drops it, it begins again.
 * </ol>
 */
public final class ChangeStream implements AutoCloseable {
  private final Watches watches;
  private final WatchedKeyspace keyspace;
  private final byte[] prefix;
  private final KeyRange keys;
  private final BooleanSupplier isOver;
  private final Requester requester = Requester.current();
  private final long reservedBytes;

  /** Counted while the watch has a cursor of its own. */
  private long cursorBytes;

  /** Where the client begins; null once the stream runs. */
  private @Nullable WatchCursor start;

  /** Whether any moment before the client's first event will do as the start. */
  private boolean startsNow;

  /** The keys that are listed before the first change; empty if the watch lists none. */
  private Optional<KeyRange> unlisted = Optional.empty();

  ChangeStream(
      Watches watches,
      WatchedKeyspace keyspace,
      byte[] prefix,
      BooleanSupplier isOver,
      long reservedBytes) {
    this.watches = watches;
    this.keyspace = keyspace;
    this.prefix = prefix;
    keys = KeyRange.prefix(prefix);
    this.isOver = isOver;
    this.reservedBytes = reservedBytes;
  }

  /**
   * Begins with the next change. Any other result than a page is the reason why that isn't
   * possible.
   */
  public ChangesResult beginNow() {
    WatchedKeyspace.Probe present = present();
    start = present.cursor();
    startsNow = true;
    return present.result();
  }

  /** Begins with a list of all existing keys; otherwise as {@link #beginNow}. */
  public ChangesResult beginWithList() {
    ChangesResult begun = beginNow();
    startsNow = false;
    unlisted = Optional.of(keys);
    return begun;
  }

  /** Empty if the text is no cursor of a list with this watch's prefix. */
  public Optional<ListCursor> parseListCursor(String text) {
    return ListCursor.parse(text, prefix);
  }

  /** Goes on with a list that was broken off; otherwise as {@link #beginNow}. */
  public ChangesResult resumeList(ListCursor from) {
    unlisted = Optional.of(from.restOf(keys));
    return beginAfter(from.changes());
  }

  /** Goes on after a cursor; otherwise as {@link #beginNow}. */
  public ChangesResult beginAfter(WatchCursor from) {
    if (from.keyspace() != keyspace.id() && !keyspace.shards().isEmpty()) {
      return new ChangesResult.Gone();
    }
    countCursor(from.positions().size());
    WatchedKeyspace.Probe present = present();
    if (!(present.result() instanceof ChangesResult.Page)) {
      return present.result();
    }
    start = from.havingSeen(present.cursor());
    return refusalOf(from, present.cursor()).orElse(present.result());
  }

  private WatchedKeyspace.Probe present() {
    WatchedKeyspace.Probe present = watches.present(keyspace);
    // A keyspace of this name may just have begun to serve.
    return present.result() instanceof ChangesResult.Page && keyspace.shards().isEmpty()
        ? new WatchedKeyspace.Probe(
            new ChangesResult.Refused(new Outcome.KeyspaceNotReady()), present.cursor())
        : present;
  }

  /** Asks the shards that have changed since a cursor whether they can go on from it. */
  private Optional<ChangesResult> refusalOf(WatchCursor from, WatchCursor present) {
    Clock clock = keyspace.context().clock();
    try (var turn = watches.memory().cursorChecks().enqueue(requester, WatchMemory.READER_BYTES)) {
      if (!turn.await(clock.nanos() + WatchedKeyspace.REQUEST_NANOS)) {
        return Optional.of(new ChangesResult.Refused(new Outcome.Busy(Limit.WATCH_MEMORY)));
      }
      long deadline = clock.nanos() + WatchedKeyspace.REQUEST_NANOS;
      return present.positions().stream()
          .filter(now -> !from.in(now.range()).equals(List.of(now)))
          .map(now -> keyspace.probe(from, now.range(), deadline).result())
          .filter(result -> !(result instanceof ChangesResult.Page))
          .findFirst();
    }
  }

  /**
   * Lists the keys if the stream has begun so. Then it passes changes on until the stream is over,
   * the history is gone, or the client is.
   */
  public void run(WatchClient client) throws IOException {
    var output =
        new WatchOutput(client, keyspace.context().clock(), isOver, Objects.requireNonNull(start));
    start = null;
    var catchUp = new CatchUp(watches, keyspace, prefix, output);
    if (unlisted.isPresent()) {
      catchUp.list(unlisted.get());
    }
    while (!output.isOver()) {
      // A new feed skips this watch's backlog, which would hold up all later watches.
      try (var subscription = watches.subscribe(keyspace, prefix, output.cursor().atSeen())) {
        if (reach(subscription, catchUp, output)) {
          tellPages(subscription, output);
        }
      }
      output.flush();
    }
  }

  /** Whether the client has all changes before the subscription's first page. */
  private boolean reach(Subscription subscription, CatchUp catchUp, WatchOutput output)
      throws IOException {
    WatchCursor first = subscription.takeStart();
    output.moveTo(startsNow ? output.cursor().furthest(first) : output.cursor().havingSeen(first));
    startsNow = false;
    countCursor(output.cursor().positions().size());
    do {
      catchUp.readRound();
      if (output.cursor().firstBehind(0).isEmpty()) {
        return true;
      }
    } while (subscription.isLive() && !output.isOver());
    return false;
  }

  private void tellPages(Subscription subscription, WatchOutput output) throws IOException {
    while (output.goesOn() && tellNext(subscription, output)) {
      if (output.isInStep()) {
        countCursor(0);
      }
    }
  }

  /** Returns whether the subscription goes on. Pages that wait together leave in one write. */
  private boolean tellNext(Subscription subscription, WatchOutput output) throws IOException {
    return switch (subscription.next()) {
      case Subscription.Next.Page(SharedPage page) -> {
        try {
          output.tell(page, keys);
        } finally {
          page.release();
        }
        yield true;
      }
      case Subscription.Next.UpToDate(WatchCursor cursor, Optional<FeedEnd> end) -> {
        output.advanceTo(cursor);
        output.flush();
        if (end.isEmpty()) {
          subscription.await();
        } else if (!(end.get() instanceof FeedEnd.Gone gone
            && output.cursor().isAheadOf(cursor, gone.range()))) {
          output.end(end.get()); // a watch that is ahead may still have its history
        }
        yield end.isEmpty();
      }
      case Subscription.Next.Dropped _ -> false;
    };
  }

  private void countCursor(int positions) {
    long bytes = (long) positions * WatchMemory.POSITION_BYTES;
    watches.memory().account().add(bytes - cursorBytes);
    cursorBytes = bytes;
  }

  @Override
  public void close() {
    countCursor(0);
    watches.memory().watches().release(requester, reservedBytes);
  }
}
