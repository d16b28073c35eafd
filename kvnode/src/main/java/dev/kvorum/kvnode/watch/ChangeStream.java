package dev.kvorum.kvnode.watch;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.HashRange;
import dev.kvorum.kvnode.shard.machine.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.ChangesResult;
import dev.kvorum.kvnode.shard.machine.Consistency;
import dev.kvorum.kvnode.shard.machine.KeyChange;
import dev.kvorum.kvnode.shard.machine.Outcome;
import dev.kvorum.kvnode.shard.machine.ScanRequest;
import dev.kvorum.kvnode.shard.machine.ScanResult;
import dev.kvorum.kvnode.shard.replica.Clock;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.KeyspaceLayout;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Passes the changes of a range of keys on to one client, on the thread that calls {@link #run};
 * {@link ShardWatchers} wait for them.
 */
public final class ChangeStream {
  private static final int BYTES_MAX = 64 << 10;
  private static final long PAGE_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long IDLE_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long PAUSE_NANOS = Duration.ofMillis(250).toNanos();

  /** How often it checks whether shards were split or merged, or the stream is over. */
  private static final long CHECK_INTERVAL_NANOS = Duration.ofMillis(500).toNanos();

  /** A client whose node can't hear a shard for so long tries another one. */
  private static final long SILENCE_NANOS_MAX = Duration.ofSeconds(15).toNanos();

  private final KeyValueStore store;
  private final Executor threads;
  private final Clock clock;
  private final Options options;
  private final BooleanSupplier isOver;
  private WatchCursor cursor = WatchCursor.now(0);
  private boolean ended;
  private long lastToldNanos;
  private long lastCheckNanos;

  /** The ranges of the shards that are followed, and when each last told its changes. */
  private final Map<HashRange, Long> heardNanos = new HashMap<>();

  private List<HashRange> followed = List.of();

  /**
   * @param keys of which changes are wanted
   * @param rowsMax keys or changes that are read at once
   */
  public record Options(String keyspace, KeyRange keys, int rowsMax, PageMemory memory) {}

  /**
   * @param threads runs each task on a thread of its own
   * @param isOver ends the stream soon after it returns true
   */
  public ChangeStream(
      KeyValueStore store, Executor threads, Clock clock, Options options, BooleanSupplier isOver) {
    this.store = store;
    this.threads = threads;
    this.clock = clock;
    this.options = options;
    this.isOver = isOver;
    lastToldNanos = clock.nanos() - IDLE_NANOS; // the client needs a cursor at once
  }

  /**
   * Begins with the next change. Any other result than a page is the reason why that isn't
   * possible.
   */
  public ChangesResult beginNow() {
    return store
        .layout(options.keyspace())
        .map(layout -> catchUp(WatchCursor.now(layout.id())))
        .orElseGet(this::refusal);
  }

  /** Goes on after a cursor; otherwise as {@link #beginNow}. */
  public ChangesResult beginAfter(WatchCursor from) {
    Optional<KeyspaceLayout> layout = store.layout(options.keyspace());
    if (layout.isEmpty()) {
      return refusal();
    }
    if (layout.get().id() != from.keyspace()) {
      return new ChangesResult.Gone();
    }
    ChangesResult result = catchUp(from);
    cursor = from;
    return result;
  }

  /** Why this node knows no such keyspace that serves. */
  private ChangesResult refusal() {
    ChangesResult result = catchUp(WatchCursor.now(0));
    return result instanceof ChangesResult.Page
        ? new ChangesResult.Refused(new Outcome.KeyspaceNotReady()) // it has just begun to serve
        : result;
  }

  /** Moves the cursor from there to the present, unless a shard can't go on from there. */
  private ChangesResult catchUp(WatchCursor from) {
    cursor = from;
    long deadline = clock.nanos() + PAGE_NANOS;
    HashRange rest = HashRange.ALL;
    while (true) {
      var request = new ChangesRequest(from.in(rest), options.keys(), 0, 1);
      ChangesResult result = store.changes(options.keyspace(), request, deadline);
      if (!(result instanceof ChangesResult.Page page)) {
        return result;
      }
      cursor = cursor.after(page);
      if (page.covered().to() == HashRange.END) {
        return page;
      }
      rest = new HashRange(page.covered().to(), HashRange.END);
    }
  }

  /** Tells the client of all keys that are there, before {@link #run}. */
  public void list(WatchClient client) throws IOException {
    WatchCursor begun = cursor; // taken before the first page (safety rule A14)
    long heard = clock.nanos();
    Optional<KeyRange> rest = Optional.of(options.keys());
    while (rest.isPresent() && goesOn(heard, client)) {
      var request =
          new ScanRequest(
              rest.get(),
              Direction.FORWARD,
              Consistency.LINEARIZABLE,
              options.rowsMax(),
              BYTES_MAX);
      ScanResult result = store.scan(options.keyspace(), request, clock.nanos() + PAGE_NANOS);
      if (result instanceof ScanResult.Page page && options.memory().tryReserve(page.bytes())) {
        try {
          tell(page.rows(), client);
        } finally {
          options.memory().release(page.bytes());
        }
        rest = page.more();
        heard = clock.nanos();
      } else {
        clock.parkNanos(this, PAUSE_NANOS);
      }
    }
    while (goesOn(heard, client)) {
      ChangesResult result = catchUp(WatchCursor.now(begun.keyspace()));
      if (result instanceof ChangesResult.Page) {
        cursor = begun.havingSeen(cursor);
        client.listed(cursor);
        lastToldNanos = clock.nanos();
        return;
      }
      endIfOver(result, client);
      clock.parkNanos(this, PAUSE_NANOS);
    }
  }

  /**
   * Also lets a client that has gone be noticed while there is nothing to tell.
   *
   * @param heardNanos when a shard has answered last
   */
  private boolean goesOn(long heardNanos, WatchClient client) throws IOException {
    if (!ended && layout().isEmpty()) {
      end(WatchClient.Gone.KEYSPACE_NOT_FOUND, client);
    }
    ended |= clock.nanos() - heardNanos > SILENCE_NANOS_MAX;
    tellIdle(Optional.empty(), client);
    return !ended && !isOver.getAsBoolean();
  }

  private void tell(List<ScanResult.Row> rows, WatchClient client) throws IOException {
    for (ScanResult.Row row : rows) {
      client.change(
          new KeyChange(KeyChange.Type.PUT, row.key(), row.value(), row.version()),
          Optional.empty());
    }
    client.flush();
    lastToldNanos = clock.nanos();
  }

  /** Passes changes on until the stream is over, the history is gone, or the client is. */
  public void run(WatchClient client) throws IOException {
    var followers = newFollowers();
    try {
      while (!ended && !isOver.getAsBoolean()) {
        Optional<ShardWatchers.PollResult> answer = followers.poll();
        if (answer.isPresent()) {
          take(answer.get(), client);
        }
        long now = clock.nanos();
        if (now - lastCheckNanos >= CHECK_INTERVAL_NANOS || followed.isEmpty()) {
          lastCheckNanos = now;
          followers = follow(followers, client);
          tellIdle(Optional.of(cursor), client);
        } else if (answer.isEmpty()) {
          followers.await(lastCheckNanos + CHECK_INTERVAL_NANOS - now);
        }
      }
    } finally {
      followers.end();
    }
  }

  private ShardWatchers newFollowers() {
    return new ShardWatchers(store, options.keyspace(), threads, clock, options.memory());
  }

  /** The keyspace as it is now; empty if it was dropped, whatever has its name. */
  private Optional<KeyspaceLayout> layout() {
    return store.layout(options.keyspace()).filter(found -> found.id() == cursor.keyspace());
  }

  /**
   * Begins anew if there are other shards now. The earlier followers end: they may answer with
   * changes that are told by then.
   */
  private ShardWatchers follow(ShardWatchers current, WatchClient client) throws IOException {
    Optional<KeyspaceLayout> layout = layout();
    if (layout.isEmpty()) {
      end(WatchClient.Gone.KEYSPACE_NOT_FOUND, client);
      return current;
    }
    long now = clock.nanos();
    if (layout.get().shards().equals(followed)) {
      ended = heardNanos.values().stream().anyMatch(last -> now - last > SILENCE_NANOS_MAX);
      return current;
    }
    current.end();
    followed = layout.get().shards();
    heardNanos.clear();
    var followers = newFollowers();
    for (HashRange range : followed) {
      heardNanos.put(range, now);
      followers.follow(range, requestFor(range));
    }
    return followers;
  }

  private ChangesRequest requestFor(HashRange range) {
    return new ChangesRequest(cursor.in(range), options.keys(), options.rowsMax(), BYTES_MAX);
  }

  private void take(ShardWatchers.PollResult answer, WatchClient client) throws IOException {
    Optional<ChangesRequest> next = Optional.empty();
    try {
      take(answer.range(), answer.result(), client);
      next = ended ? next : Optional.of(requestFor(answer.range()));
    } finally {
      answer.resume(next);
    }
  }

  private void take(HashRange range, ChangesResult result, WatchClient client) throws IOException {
    if (!(result instanceof ChangesResult.Page page)) {
      endIfOver(result, client);
      return;
    }
    heardNanos.put(range, clock.nanos());
    WatchCursor next = cursor.after(page);
    if (!page.changes().isEmpty()) {
      tell(page.changes(), cursor.havingSeen(next), next, client);
    }
    cursor = next;
  }

  private void endIfOver(ChangesResult result, WatchClient client) throws IOException {
    switch (result) {
      case ChangesResult.Gone _ -> end(WatchClient.Gone.HISTORY_GONE, client);
      case ChangesResult.HistoryOff _ -> end(WatchClient.Gone.HISTORY_OFF, client);
      // The client may go on at another node.
      case ChangesResult.Refused(Outcome.NotAMember _) -> ended = true;
      case ChangesResult.Refused _, ChangesResult.Page _ -> {}
    }
  }

  /**
   * A client keeps the last cursor that it got. So the first change has one, too: otherwise the
   * client may get some of them, go on at another node, and see older states.
   */
  private void tell(
      List<KeyChange> changes, WatchCursor first, WatchCursor last, WatchClient client)
      throws IOException {
    for (int i = 0; i < changes.size(); i++) {
      boolean isLast = i == changes.size() - 1;
      client.change(
          changes.get(i),
          isLast ? Optional.of(last) : i == 0 ? Optional.of(first) : Optional.empty());
    }
    client.flush();
    lastToldNanos = clock.nanos();
  }

  private void tellIdle(Optional<WatchCursor> last, WatchClient client) throws IOException {
    if (!ended && clock.nanos() - lastToldNanos >= IDLE_NANOS) {
      client.idle(last);
      lastToldNanos = clock.nanos();
    }
  }

  private void end(WatchClient.Gone why, WatchClient client) throws IOException {
    ended = true;
    client.gone(why);
  }
}
