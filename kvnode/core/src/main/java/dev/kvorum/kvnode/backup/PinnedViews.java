package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.shard.replica.Clock;
import dev.kvorum.kvnode.shard.replica.WriteHold;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * The views that this node keeps for cuts: one of each shard at most, as each pins files or memory.
 * A view is closed when its lease ends, so a client that has died blocks no later cut. Thread-safe.
 */
public final class PinnedViews {

  /** How long a view is kept after the last request for its cut. */
  public static final Duration LEASE = Duration.ofSeconds(60);

  /** How long a view waits for its confirmation. */
  private static final long UNCONFIRMED_NANOS = 4 * WriteHold.NANOS_MAX;

  private record Kept(long cut, ShardViewPager pages, long untilNanos) {}

  private final Clock clock;
  private final Executor threads;
  private final Map<Long, Kept> byShard = new TreeMap<>();

  /**
   * @param threads closes views, which waits for a page that is being read
   */
  public PinnedViews(Clock clock, Executor threads) {
    this.clock = clock;
    this.threads = threads;
  }

  /**
   * Whether a cut may have a view of a shard: it has none yet, or only that of an earlier attempt.
   */
  synchronized boolean hasRoom(long cut, long shard) {
    Kept other = byShard.get(shard);
    return other == null || CutAttempt.isLaterAttempt(cut, other.cut());
  }

  /** Keeps a view if there is room for it, and closes it otherwise. */
  synchronized boolean add(long cut, long shard, ShardViewPager pages) {
    if (!hasRoom(cut, shard)) {
      threads.execute(pages::close);
      return false;
    }
    Kept earlier = byShard.put(shard, new Kept(cut, pages, clock.nanos() + UNCONFIRMED_NANOS));
    if (earlier != null) {
      threads.execute(earlier.pages()::close);
    }
    return true;
  }

  synchronized Optional<ShardViewPager> find(long cut, long shard) {
    return Optional.ofNullable(byShard.get(shard))
        .filter(kept -> kept.cut() == cut)
        .map(Kept::pages);
  }

  synchronized void renew(long cut) {
    long until = clock.nanos() + LEASE.toNanos();
    byShard.replaceAll((_, kept) -> kept.cut() == cut ? new Kept(cut, kept.pages(), until) : kept);
  }

  void release(long cut) {
    closeIf(kept -> kept.cut() == cut);
  }

  /** Closes the views whose lease has ended. */
  public void tick(long now) {
    closeIf(kept -> now - kept.untilNanos() >= 0);
  }

  private synchronized void closeIf(Predicate<Kept> isOver) {
    for (Iterator<Kept> each = byShard.values().iterator(); each.hasNext(); ) {
      Kept kept = each.next();
      if (isOver.test(kept)) {
        each.remove();
        threads.execute(kept.pages()::close);
      }
    }
  }

  /** The node stops: closes all views before it returns. */
  public synchronized void close() {
    byShard.values().forEach(kept -> kept.pages().close());
    byShard.clear();
  }
}
