package dev.kvorum.kvnode.watch;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import dev.kvorum.kvnode.shard.route.KeyspaceLayout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The reads of watches in one keyspace. Another keyspace may get its name, but not its id. */
record WatchedKeyspace(WatchContext context, String name, long id, WatchedChanges changes) {
  static final long REQUEST_NANOS = Duration.ofSeconds(5).toNanos();
  static final long REFUSED_PAUSE_NANOS = Duration.ofMillis(250).toNanos();

  /** How often it is checked whether shards were split or merged, or a watch is over. */
  static final long CHECK_INTERVAL_NANOS = Duration.ofMillis(500).toNanos();

  /** A client whose node can't hear a shard for so long tries another one. */
  static final long SILENCE_NANOS_MAX = Duration.ofSeconds(15).toNanos();

  static final long POLL_NANOS = Duration.ofSeconds(10).toNanos();

  /** A page of a list has so many times the rows of a page of changes, as it asks all shards. */
  private static final int LIST_ROWS_FACTOR = 4;

  private static final int SMALL_ROWS_MAX = 64;
  private static final int PROBE_THREADS_MAX = 16;

  /**
   * @param result a page if all shards have answered; only then the cursor counts
   */
  record Probe(ChangesResult result, WatchCursor cursor) {}

  /** What the watches of all users share counts for the keyspace alone. */
  Requester readers() {
    return Requester.NODE.in(name);
  }

  /** The ranges of its shards; none if it was dropped, retired or replaced. */
  List<HashRange> shards() {
    return context
        .store()
        .layout(name)
        .filter(layout -> layout.id() == id)
        .map(KeyspaceLayout::shards)
        .orElse(List.of());
  }

  /**
   * How watches end once the keyspace has no shards. Clients give up a keyspace that is not found.
   * But if a standby or another keyspace serves the name, they must connect again: they then get
   * {@code history-gone} from the successor, and list its keys.
   */
  FeedEnd endWithoutShards() {
    Probe byName = probe(WatchCursor.now(id), HashRange.ALL, after(REFUSED_PAUSE_NANOS));
    return byName.result() instanceof ChangesResult.Refused(Outcome.NoSuchKeyspace _)
        ? new FeedEnd.Gone(WatchClient.Gone.KEYSPACE_NOT_FOUND, HashRange.ALL)
        : new FeedEnd.Stopped();
  }

  /** Moves a cursor to the present in a range, unless a shard can't go on from it. */
  Probe probe(WatchCursor from, HashRange range, long deadlineNanos) {
    WatchCursor cursor = from;
    HashRange rest = range;
    while (true) {
      var request = new ChangesRequest(from.in(rest), KeyRange.ALL, changes, 0, 1);
      ChangesResult result = context.store().changes(name, request, deadlineNanos);
      if (!(result instanceof ChangesResult.Page page)) {
        return new Probe(result, from);
      }
      cursor = cursor.after(page);
      if (page.covered().to() >= range.to()) {
        return new Probe(page, cursor);
      }
      rest = new HashRange(page.covered().to(), range.to());
    }
  }

  /** Asks all shards how far they have come, several at a time. */
  Probe probePresent() {
    WatchCursor now = WatchCursor.now(id);
    long deadline = after(REQUEST_NANOS);
    List<HashRange> parts = HashRange.even(Math.clamp(shards().size(), 1, PROBE_THREADS_MAX));
    List<CompletableFuture<Probe>> running =
        parts.stream()
            .map(
                part ->
                    CompletableFuture.supplyAsync(
                        () -> probe(now, part, deadline), context.threads()))
            .toList();
    List<Probe> probes = running.stream().map(CompletableFuture::join).toList();
    List<WatchPosition> positions = new ArrayList<>();
    for (int i = 0; i < parts.size(); i++) {
      Probe probe = probes.get(i);
      if (!(probe.result() instanceof ChangesResult.Page)) {
        return probe;
      }
      positions.addAll(probe.cursor().in(parts.get(i)));
    }
    return new Probe(probes.getLast().result(), new WatchCursor(id, positions));
  }

  /**
   * Waits for a small page; {@code Busy} if the next one is larger.
   *
   * @param silentNanos since the shard's last page. If a whole poll would end after {@link
   *     #SILENCE_NANOS_MAX}, the shard must answer at once: otherwise one short election ends all
   *     idle watches
   */
  ChangesResult awaitChanges(List<WatchPosition> positions, KeyRange keys, long silentNanos) {
    int rows = Math.min(SMALL_ROWS_MAX, context.limits().rowsMax());
    var request =
        new ChangesRequest(positions, keys, changes, rows, ChangesRequest.SMALL_PAGE_BYTES);
    boolean mayWait = silentNanos + POLL_NANOS < SILENCE_NANOS_MAX;
    return context
        .store()
        .changes(name, request, after(mayWait ? POLL_NANOS : ChangesRequest.CONFIRM_NANOS));
  }

  /** The changes that are there. The caller has reserved {@link WatchMemory#READ_BYTES}. */
  ChangesResult readChanges(List<WatchPosition> positions, KeyRange keys) {
    var request =
        new ChangesRequest(
            positions, keys, changes, context.limits().rowsMax(), WatchMemory.PAGE_BYTES_MAX.get());
    return context.store().changes(name, request, after(ChangesRequest.CONFIRM_NANOS));
  }

  /** The first keys of a range. The caller has reserved {@link WatchMemory#READ_BYTES}. */
  ScanResult readKeys(KeyRange keys) {
    var request =
        new ScanRequest(
            keys,
            Direction.FORWARD,
            Consistency.LINEARIZABLE,
            LIST_ROWS_FACTOR * context.limits().rowsMax(),
            WatchMemory.LIST_BYTES_MAX.get());
    return context.store().scan(name, request, after(REQUEST_NANOS));
  }

  private long after(long nanos) {
    return context.clock().nanos() + nanos;
  }
}
