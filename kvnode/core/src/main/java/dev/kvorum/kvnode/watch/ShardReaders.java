package dev.kvorum.kvnode.watch;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps one thread for each shard of a keyspace, which reads its changes into a {@link ChangeFeed}.
 */
final class ShardReaders {
  /** Between two requests under load: a page may have the changes of many writes. */
  private static final long PAUSE_NANOS = Duration.ofMillis(25).toNanos();

  /** The same for all changes, which have few consumers, and of which a pause saves none. */
  private static final long PAUSE_OF_ALL_NANOS = Duration.ofMillis(5).toNanos();

  private final WatchedKeyspace keyspace;
  private final ChangeFeed feed;
  private final WatchMemory memory;
  private final Clock clock;
  private final PagePace pace;
  private final Map<HashRange, Reader> readers = new LinkedHashMap<>();

  ShardReaders(WatchedKeyspace keyspace, ChangeFeed feed, WatchMemory memory) {
    this.keyspace = keyspace;
    this.feed = feed;
    this.memory = memory;
    clock = keyspace.context().clock();
    pace =
        new PagePace(
            keyspace.changes() == WatchedChanges.ALL ? PAUSE_OF_ALL_NANOS : PAUSE_NANOS,
            clock.nanos());
  }

  /**
   * Returns when the feed has ended. That outlasts its last watch by one poll, so that short
   * watches don't pile up waiting readers.
   */
  void run() {
    long usedNanos = clock.nanos();
    try {
      while (feed.head().end().isEmpty()) {
        followShards();
        clock.parkNanos(this, WatchedKeyspace.CHECK_INTERVAL_NANOS);
        List<Subscription> subscriptions = feed.subscriptions();
        subscriptions.forEach(Subscription::wake);
        if (!subscriptions.isEmpty()) {
          usedNanos = clock.nanos();
        } else if (clock.nanos() - usedNanos > WatchedKeyspace.POLL_NANOS) {
          feed.endIfUnused();
        }
      }
    } catch (RuntimeException e) {
      feed.end(new FeedEnd.Failed(e));
    }
  }

  private void followShards() {
    List<HashRange> shards = keyspace.shards();
    if (shards.isEmpty()) {
      feed.end(keyspace.endWithoutShards());
      return;
    }
    // Old readers are retired first, so that no hash ever has two.
    Set<HashRange> ranges = new HashSet<>(shards);
    readers.values().stream()
        .filter(reader -> !ranges.contains(reader.range))
        .forEach(reader -> feed.retire(reader.assignment));
    readers.values().removeIf(reader -> !feed.isCurrent(reader.assignment));
    for (HashRange range : shards) {
      if (!readers.containsKey(range)) {
        var reader = new Reader(range, feed.assign());
        readers.put(range, reader);
        keyspace.context().threads().execute(reader);
      }
    }
    if (readers.values().stream().anyMatch(Reader::isSilent)) {
      feed.end(new FeedEnd.Stopped());
    }
  }

  /**
   * Waits only for small pages, and reserves memory for a large one when it knows that there is
   * one. Otherwise each idle shard needs room for the largest value.
   */
  private final class Reader implements Runnable {
    private final HashRange range;
    private final ChangeFeed.Assignment assignment;
    private volatile long heardNanos = clock.nanos();
    private boolean expectsLargePage;

    Reader(HashRange range, ChangeFeed.Assignment assignment) {
      this.range = range;
      this.assignment = assignment;
    }

    @Override
    public void run() {
      memory.account().add(WatchMemory.READER_BYTES); // a split can't be refused here
      try {
        while (feed.isCurrent(assignment)) {
          long begun = clock.nanos();
          long pause =
              expectsLargePage
                  ? readLargePage()
                  : take(keyspace.awaitChanges(positions(), assignment.keys(), begun - heardNanos));
          clock.parkNanos(this, begun + pause - clock.nanos());
        }
      } catch (RuntimeException e) {
        feed.end(new FeedEnd.Failed(e));
      } finally {
        memory.account().release(WatchMemory.READER_BYTES);
      }
    }

    boolean isSilent() {
      return clock.nanos() - heardNanos > WatchedKeyspace.SILENCE_NANOS_MAX;
    }

    private List<WatchPosition> positions() {
      return feed.head().cursor().in(range);
    }

    private long readLargePage() {
      try (var turn = memory.sharedPages().enqueue(keyspace.readers(), WatchMemory.READ_BYTES)) {
        return turn.await(clock.nanos() + WatchedKeyspace.SILENCE_NANOS_MAX)
            ? take(keyspace.readChanges(positions(), assignment.keys()))
            : 0;
      }
    }

    /** Returns the time from this request to the next. */
    private long take(ChangesResult result) {
      if (result instanceof ChangesResult.Page page) {
        heardNanos = clock.nanos();
        // Without shards, another keyspace may have answered.
        int receivers = keyspace.shards().isEmpty() ? 0 : feed.publish(assignment, page);
        expectsLargePage = page.rest() == ShardScan.Rest.MORE;
        long pause = pace.pauseNanosAfter(page.changes().size(), receivers, heardNanos);
        return expectsLargePage ? 0 : pause;
      }
      FeedEnd.of(result, range).ifPresent(why -> feed.endIfCurrent(assignment, why));
      expectsLargePage =
          !expectsLargePage && result instanceof ChangesResult.Refused(Outcome.Busy _);
      return expectsLargePage ? 0 : WatchedKeyspace.REFUSED_PAUSE_NANOS;
    }
  }
}
