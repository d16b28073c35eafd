package dev.kvorum.kvnode.watch;

import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The pages of a {@link ChangeFeed} that wait for one watch: all that have keys of its prefix,
 * until it is dropped.
 */
final class Subscription implements AutoCloseable {
  /** What a watch finds when it looks. */
  sealed interface Next {
    /** The watch releases the page. */
    record Page(SharedPage page) implements Next {}

    /** The watch has all pages up to the cursor. */
    record UpToDate(WatchCursor cursor, Optional<FeedEnd> end) implements Next {}

    /** Pages are missing, as the client or the heap couldn't take them. */
    record Dropped() implements Next {}
  }

  private final Thread thread = Thread.currentThread();
  private final ChangeFeed feed;
  private final byte[] prefix;

  /** Linked, so that it keeps no memory after a burst. */
  private final Queue<SharedPage> pages = new ConcurrentLinkedQueue<>();

  private long queuedBytes;
  private boolean isDropped;
  private @Nullable WatchCursor start;

  Subscription(ChangeFeed feed, byte[] prefix, WatchCursor start) {
    this.feed = feed;
    this.prefix = prefix;
    this.start = start;
  }

  /**
   * The cursor that the first page follows. It is given out once, so that idle watches keep none.
   */
  WatchCursor takeStart() {
    WatchCursor taken = Objects.requireNonNull(start);
    start = null;
    return taken;
  }

  synchronized Next next() {
    // Read first: the feed queues a page before it moves its cursor.
    Next.UpToDate head = feed.head();
    SharedPage page = pages.poll();
    if (page == null) {
      return isDropped ? new Next.Dropped() : head;
    }
    queuedBytes -= page.bytes();
    return new Next.Page(page);
  }

  /** Waits for a page, the end of the feed, or its next check. That spares each wait a timer. */
  void await() {
    // A write to the client may have used up the wake-up.
    if (pages.isEmpty() && isLive()) {
      LockSupport.park(this);
    }
  }

  /** Whether further pages will come. */
  synchronized boolean isLive() {
    return !isDropped && feed.head().end().isEmpty();
  }

  synchronized void offer(SharedPage page, long queuedBytesMax) {
    boolean isFull = queuedBytes > queuedBytesMax;
    pages.add(page);
    queuedBytes += page.bytes();
    if (isDropped || isFull) {
      drop();
    }
  }

  boolean hasPages() {
    return !pages.isEmpty();
  }

  synchronized void drop() {
    isDropped = true;
    pages.forEach(SharedPage::release);
    pages.clear();
    queuedBytes = 0;
  }

  void wake() {
    LockSupport.unpark(thread);
  }

  @Override
  public void close() {
    feed.unsubscribe(prefix, this);
    drop();
  }
}
