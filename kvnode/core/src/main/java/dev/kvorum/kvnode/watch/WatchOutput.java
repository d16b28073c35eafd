package dev.kvorum.kvnode.watch;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;

/** What one client has been told, and whether its watch goes on. For the thread of the watch. */
final class WatchOutput {
  /** Well below the read timeouts of clients: Python's httpx has 5 seconds. */
  private static final long IDLE_NANOS = Duration.ofSeconds(2).toNanos();

  private final WatchClient client;
  private final Clock clock;
  private final BooleanSupplier isOver;
  private WatchCursor cursor;

  /** A client gets no {@link WatchCursor} before it has all keys. */
  private boolean isListing;

  /** Whether the cursor is that of the feed, so that all of the feed's changes are new. */
  private boolean isInStep;

  private boolean isFlushed = true;
  private boolean ended;
  private long lastToldNanos;

  WatchOutput(WatchClient client, Clock clock, BooleanSupplier isOver, WatchCursor cursor) {
    this.client = client;
    this.clock = clock;
    this.isOver = isOver;
    this.cursor = cursor;
    lastToldNanos = clock.nanos() - IDLE_NANOS; // the client needs a cursor at once
  }

  WatchCursor cursor() {
    return cursor;
  }

  boolean isInStep() {
    return isInStep;
  }

  void moveTo(WatchCursor own) {
    cursor = own;
    isInStep = false;
  }

  /** The client has all changes of the feed up to this cursor. */
  void advanceTo(WatchCursor ofFeed) {
    isInStep = isInStep || !cursor.isAheadOf(ofFeed, HashRange.ALL);
    cursor = furthest(ofFeed);
  }

  private WatchCursor furthest(WatchCursor ofFeed) {
    return isInStep ? ofFeed : cursor.furthest(ofFeed);
  }

  boolean isOver() {
    ended = ended || Thread.currentThread().isInterrupted() || isOver.getAsBoolean();
    return ended;
  }

  /** Also lets a client that has gone be noticed while there is nothing to tell. */
  boolean goesOn() throws IOException {
    if (!ended && isFlushed && clock.nanos() - lastToldNanos >= IDLE_NANOS) {
      client.idle(isListing ? Optional.empty() : Optional.of(cursor));
      lastToldNanos = clock.nanos();
    }
    return !isOver();
  }

  void beginList() {
    isListing = true;
  }

  /**
   * @param cursorAfter for the index of a key, where the list goes on after it, if the client is to
   *     be told that
   */
  void tellKeys(List<KeyChange> keys, IntFunction<Optional<ListCursor>> cursorAfter)
      throws IOException {
    for (int i = 0; i < keys.size(); i++) {
      Optional<ListCursor> after = cursorAfter.apply(i);
      if (after.isPresent()) {
        client.keyWithCursor(keys.get(i), after.get());
      } else {
        client.change(keys.get(i), Optional.empty());
      }
      isFlushed = false;
    }
    flush();
  }

  /**
   * @param present taken after the last key was read
   */
  void endList(WatchCursor present) throws IOException {
    isListing = false;
    moveTo(cursor.havingSeen(present));
    client.listed(cursor);
    lastToldNanos = clock.nanos();
  }

  /** Tells a page that the watch has read for itself. */
  void tell(ChangesResult.Page page) throws IOException {
    WatchCursor after = cursor.after(page);
    WatchCursor within = cursor.havingSeen(after);
    List<KeyChange> changes = page.changes();
    for (int i = 0; i < changes.size(); i++) {
      client.change(changes.get(i), cursorOf(i, changes.size(), within, after));
      isFlushed = false;
    }
    moveTo(after);
    flush();
  }

  /**
   * Tells the changes of some keys. A feed may be behind the client, which must not get older
   * states (safety rule A14).
   */
  void tell(SharedPage page, KeyRange keys) throws IOException {
    WatchCursor within = furthest(page.cursors().within());
    WatchCursor after = furthest(page.cursors().after());
    int count = 0;
    for (SharedPage.Event event : page.events()) {
      count += isWanted(event.change(), keys) ? 1 : 0;
    }
    int told = 0;
    for (SharedPage.Event event : page.events()) {
      if (isWanted(event.change(), keys)) {
        client.encodedChange(
            event.change(), event.encoded(), cursorOf(told++, count, within, after));
        isFlushed = false;
      }
    }
    advanceTo(page.cursors().after());
  }

  private boolean isWanted(KeyChange change, KeyRange keys) {
    return keys.contains(change.key()) && (isInStep || !cursor.hasPassed(change));
  }

  /**
   * A client keeps the last cursor that it got. So the first change has one, too: otherwise the
   * client may get some of them, go on at another node, and see older states.
   */
  private static Optional<WatchCursor> cursorOf(
      int index, int count, WatchCursor within, WatchCursor after) {
    return index == count - 1
        ? Optional.of(after)
        : index == 0 ? Optional.of(within) : Optional.empty();
  }

  void flush() throws IOException {
    if (!isFlushed) {
      client.flush();
      isFlushed = true;
      lastToldNanos = clock.nanos();
    }
  }

  void end(FeedEnd why) throws IOException {
    ended = true;
    switch (why) {
      case FeedEnd.Gone gone -> client.gone(gone.why());
      case FeedEnd.Stopped _ -> {}
      case FeedEnd.Failed(RuntimeException cause) ->
          throw new IllegalStateException("the shared reader has failed", cause);
    }
  }
}
