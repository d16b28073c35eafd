package dev.kvorum.kvnode.standby;

import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.PageQuery;
import dev.kvorum.kvnode.backup.PinnedViews;
import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.backup.ShardPages;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.route.Parallel;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** A cut of one keyspace that a cluster keeps while its pages are read. Thread-safe. */
final class OpenCut implements AutoCloseable {
  private static final long RENEWAL_NANOS = PinnedViews.LEASE.dividedBy(6).toNanos();

  /** Each holds a page, so the copier's memory is the same for all keyspaces and lags. */
  private static final int READERS = 6;

  /**
   * For a cut whose failure would end the copier. After the failed cut of a round, another round
   * follows.
   */
  static final int PATIENT = 5;

  private static final Duration BETWEEN_ATTEMPTS = Duration.ofSeconds(3);

  private final Link link;
  private final Site site;
  private final Cut cut;
  private final AtomicLong renewedNanos;
  private volatile boolean isClosed;

  /**
   * @param attempts to make the cut, each of which a busy node or an election can make fail
   */
  OpenCut(Link link, Site site, long keyspace, int attempts) {
    this.link = link;
    this.site = site;
    cut = make(keyspace, attempts);
    renewedNanos = new AtomicLong(link.clock().nanos());
  }

  private Cut make(long keyspace, int attempts) {
    for (int attempt = 1; ; attempt++) {
      try {
        return site.cut(keyspace);
      } catch (SiteException e) {
        if (attempt == attempts) {
          throw e;
        }
        link.log().accept("trying again: " + Link.asProblem(String.valueOf(e.getMessage())));
        link.clock().sleepNanos(this, BETWEEN_ATTEMPTS.toNanos());
      }
    }
  }

  Cut cut() {
    return cut;
  }

  CutKeyspace keyspace() {
    return cut.keyspaces().getFirst();
  }

  /**
   * Reads several shards at a time, and returns when all rows were taken or one step has failed.
   */
  void read(Function<CutShard, PageQuery> query, BiConsumer<CutShard, List<BackupRow>> take) {
    Queue<CutShard> left = new ConcurrentLinkedQueue<>(keyspace().shards());
    var hasFailed = new AtomicBoolean();
    Function<Integer, Boolean> reader =
        _ -> {
          try {
            for (CutShard shard = left.poll();
                shard != null && !hasFailed.get();
                shard = left.poll()) {
              read(shard, query.apply(shard), take, hasFailed);
            }
            return true;
          } catch (RuntimeException e) {
            hasFailed.set(true);
            throw e;
          }
        };
    var _ =
        Parallel.map(
            Collections.nCopies(Math.min(READERS, left.size()), 0), reader, link.threads());
  }

  private void read(
      CutShard shard,
      PageQuery query,
      BiConsumer<CutShard, List<BackupRow>> take,
      AtomicBoolean hasFailed) {
    var pages =
        new ShardPages(shard, number -> page(shard, query, number, false), SiteException::new);
    while (pages.hasNext() && !hasFailed.get()) {
      List<BackupRow> rows = pages.next();
      if (!rows.isEmpty()) {
        take.accept(shard, rows);
      }
    }
  }

  /** The sum of the keys without a TTL. It rests as long as the nodes have worked for each page. */
  RowChecksum sumOfPermanentKeys() {
    RowChecksum sum = RowChecksum.ZERO;
    for (CutShard shard : keyspace().shards()) {
      var page = new RowPage(List.of(), RowChecksum.ZERO, true);
      for (int number = 0; page.more(); number++) {
        long begun = link.clock().nanos();
        page = page(shard, PageQuery.of(PageQuery.Content.PERMANENT_KEYS), number, true);
        link.clock().sleepNanos(this, link.clock().nanos() - begun);
      }
      sum = sum.plus(page.sum());
    }
    return sum;
  }

  private RowPage page(CutShard shard, PageQuery query, int number, boolean sumOnly) {
    if (isClosed) {
      throw new SiteException("the cut was given up");
    }
    renewIfDue();
    return site.page(cut, shard, query, number, sumOnly);
  }

  /** A page renews the lease only on its own node. */
  void renewIfDue() {
    long last = renewedNanos.get();
    long now = link.clock().nanos();
    if (!isClosed && now - last >= RENEWAL_NANOS && renewedNanos.compareAndSet(last, now)) {
      site.renew(cut);
    }
  }

  /** Doesn't wait, because a node that hangs would prolong the pause of a switch. */
  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      link.threads().execute(this::release);
    }
  }

  private void release() {
    try {
      site.release(cut);
    } catch (SiteException e) {
      link.log().accept("a cut stays until its lease ends: " + e.getMessage());
    }
  }
}
