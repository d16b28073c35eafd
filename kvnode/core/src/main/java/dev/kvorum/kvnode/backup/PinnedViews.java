package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.shard.replica.WriteHold;
import dev.kvorum.kvnode.shard.replica.WriteHold.Purpose;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The views that this node keeps for cuts: of each shard one for a backup, one for an increment and
 * a few for snapshots and for standbys, as each pins files or memory. A view is closed when its
 * lease ends, so a client that has died blocks no later cut. Thread-safe.
 */
public final class PinnedViews {
  /** How long the view of a backup is kept after the last request for its cut. */
  public static final Duration LEASE = Duration.ofSeconds(60);

  /** The same for a snapshot, which one request reads. */
  private static final Duration SNAPSHOT_LEASE = Duration.ofSeconds(15);

  /** For each node that asks: only that one knows the users, and shares the views among them. */
  private static final int SNAPSHOTS_MAX = SnapshotScans.OPEN_MAX + SnapshotScans.OPEN_RESERVE;

  /** A keyspace may have several standbys, and each compares one cut while it copies the next. */
  private static final int STANDBY_VIEWS_MAX = 8;

  /** A slow standby must not stop the writes of its source, so its view may end at this age. */
  private static final long STANDBY_AGE_NANOS_MAX = Standby.LAG_MAX.toNanos();

  /** How long a view waits for its confirmation. */
  private static final long UNCONFIRMED_NANOS = 4 * WriteHold.NANOS_MAX;

  private record Kept(
      long node, CutRequest.Hold hold, ShardViewPager pages, long sinceNanos, long untilNanos) {
    boolean isOf(long shard, Purpose purpose) {
      return hold.shard() == shard && hold.purpose() == purpose;
    }
  }

  private final Clock clock;
  private final Executor threads;
  private final LongPredicate fillsDisk;
  private final List<Kept> views = new ArrayList<>();

  /**
   * @param threads closes views, which waits for a page that is being read
   * @param fillsDisk whether an open view of a shard lets files grow on a disk that is nearly full
   */
  public PinnedViews(Clock clock, Executor threads, LongPredicate fillsDisk) {
    this.fillsDisk = fillsDisk;
    this.clock = clock;
    this.threads = threads;
  }

  /** Whether a cut may have a view of a shard. That of an earlier attempt makes room for it. */
  synchronized boolean hasRoom(long node, CutRequest.Hold hold) {
    long others =
        views.stream()
            .filter(kept -> kept.isOf(hold.shard(), hold.purpose()) && !isReplaced(kept, hold))
            .count();
    return switch (hold.purpose()) {
      case SNAPSHOT -> hasRoomForSnapshot(node, hold.shard());
      case STANDBY -> others < STANDBY_VIEWS_MAX;
      case BACKUP, INCREMENT -> others == 0;
    };
  }

  synchronized boolean hasRoomForSnapshot(long node, long shard) {
    return views.stream()
            .filter(kept -> kept.node() == node && kept.isOf(shard, Purpose.SNAPSHOT))
            .count()
        < SNAPSHOTS_MAX;
  }

  private static boolean isReplaced(Kept kept, CutRequest.Hold by) {
    return kept.isOf(by.shard(), by.purpose())
        && CutAttempt.isLaterAttempt(by.cut(), kept.hold().cut());
  }

  /** Keeps a view if there is room for it, and closes it otherwise. */
  synchronized boolean add(long node, CutRequest.Hold hold, ShardViewPager pages) {
    if (!hasRoom(node, hold)) {
      threads.execute(pages::close);
      return false;
    }
    closeIf(kept -> isReplaced(kept, hold));
    views.add(new Kept(node, hold, pages, clock.nanos(), clock.nanos() + UNCONFIRMED_NANOS));
    return true;
  }

  synchronized Optional<ShardViewPager> find(long cut, long shard) {
    return views.stream()
        .filter(kept -> kept.hold().cut() == cut && kept.hold().shard() == shard)
        .map(Kept::pages)
        .findFirst();
  }

  synchronized void renew(long cut) {
    views.replaceAll(kept -> kept.hold().cut() == cut ? renewed(kept) : kept);
  }

  private Kept renewed(Kept kept) {
    Duration lease = kept.hold().purpose() == Purpose.SNAPSHOT ? SNAPSHOT_LEASE : LEASE;
    return new Kept(
        kept.node(), kept.hold(), kept.pages(), kept.sinceNanos(), clock.nanos() + lease.toNanos());
  }

  void release(long cut) {
    closeIf(kept -> kept.hold().cut() == cut);
  }

  /**
   * How far the views of backups are read.
   *
   * @param shardBytes about the size of a shard's rows
   */
  public Stream<CopyProgress> copies(LongUnaryOperator shardBytes) {
    List<Kept> all;
    synchronized (this) {
      all = List.copyOf(views);
    }
    return all.stream()
        .filter(kept -> kept.hold().purpose() == Purpose.BACKUP)
        .map(
            kept ->
                new CopyProgress(
                    CopyProgress.Kind.BACKUP,
                    kept.hold().shard(),
                    kept.pages().progress(shardBytes.applyAsLong(kept.hold().shard()))));
  }

  /** Closes the views whose lease has ended. */
  public void tick(long now) {
    closeIf(kept -> now - kept.untilNanos() >= 0 || endangersDisk(kept, now));
  }

  private boolean endangersDisk(Kept kept, long now) {
    return kept.hold().purpose() == Purpose.STANDBY
        && now - kept.sinceNanos() > STANDBY_AGE_NANOS_MAX
        && fillsDisk.test(kept.hold().shard());
  }

  private synchronized void closeIf(Predicate<Kept> isOver) {
    for (Iterator<Kept> each = views.iterator(); each.hasNext(); ) {
      Kept kept = each.next();
      if (isOver.test(kept)) {
        each.remove();
        threads.execute(kept.pages()::close);
      }
    }
  }

  /** The node stops: closes all views before it returns. */
  public synchronized void close() {
    views.forEach(kept -> kept.pages().close());
    views.clear();
  }
}
