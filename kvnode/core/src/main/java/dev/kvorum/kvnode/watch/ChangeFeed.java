package dev.kvorum.kvnode.watch;

import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.fair.FairPool;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Hands the pages that {@link ShardReaders} read in one keyspace to the watches that want them. It
 * never waits for a client. Any thread.
 */
final class ChangeFeed {
  /** Then all keys are read: each new prefix leaves the former readers waiting for a while. */
  private static final int WIDENINGS_MAX = 2;

  private final WatchContext context;
  private final WatchContext.Format format;
  private final SharedPage.Memory memory;
  private final PrefixIndex<Subscription> subscriptions = new PrefixIndex<>();

  /** Invariant: the prefix of each subscription begins with it. Other keys are not read. */
  private byte[] commonPrefix;

  private int widenings;
  private long lastAssignment;

  /** Only their pages count: those of others may lack keys, or have states that are old by now. */
  private final Set<Assignment> assignments = new HashSet<>();

  private volatile Subscription.Next.UpToDate head;

  /** The thread that starts readers. */
  private @Nullable Thread starter;

  /** The keys that one reader reads. */
  record Assignment(long number, KeyRange keys) {}

  ChangeFeed(WatchedKeyspace keyspace, FairPool pages, byte[] prefix, WatchCursor start) {
    context = keyspace.context();
    format = context.formats().apply(keyspace.changes());
    memory = new SharedPage.Memory(pages, keyspace.readers());
    commonPrefix = prefix;
    head = new Subscription.Next.UpToDate(start, Optional.empty());
  }

  /** For the current thread; empty if the feed has ended. */
  synchronized Optional<Subscription> subscribe(byte[] prefix) {
    if (head.end().isPresent()) {
      return Optional.empty();
    }
    byte[] common = PrefixIndex.commonPrefix(commonPrefix, prefix);
    if (common.length < commonPrefix.length) {
      commonPrefix = ++widenings > WIDENINGS_MAX ? new byte[0] : common;
      retireReaders();
    }
    var subscription = new Subscription(this, prefix, head.cursor());
    subscriptions.add(prefix, subscription);
    return Optional.of(subscription);
  }

  synchronized void unsubscribe(byte[] prefix, Subscription subscription) {
    subscriptions.remove(prefix, subscription);
  }

  Subscription.Next.UpToDate head() {
    return head;
  }

  synchronized List<Subscription> subscriptions() {
    return subscriptions.all();
  }

  /** For a new reader. The current thread is woken when all readers are retired. */
  synchronized Assignment assign() {
    starter = Thread.currentThread();
    var reader = new Assignment(++lastAssignment, KeyRange.prefix(commonPrefix));
    assignments.add(reader);
    return reader;
  }

  synchronized void retire(Assignment reader) {
    assignments.remove(reader);
  }

  synchronized boolean isCurrent(Assignment reader) {
    return assignments.contains(reader) && head.end().isEmpty();
  }

  /**
   * Takes the page that follows the feed's cursor, and wakes only the watches that want a key of
   * it. Returns their number.
   */
  int publish(Assignment reader, ChangesResult.Page page) {
    Set<Subscription> receivers = new LinkedHashSet<>();
    synchronized (this) {
      if (!isCurrent(reader)) {
        return 0;
      }
      List<KeyChange> wanted = new ArrayList<>();
      for (KeyChange change : page.changes()) {
        List<Subscription> matching = subscriptions.matching(change.key());
        if (!matching.isEmpty()) {
          wanted.add(change);
          receivers.addAll(matching);
        }
      }
      WatchCursor after = head.cursor().after(page);
      if (!wanted.isEmpty()) {
        deliver(wanted, new SharedPage.Cursors(head.cursor().havingSeen(after), after), receivers);
      }
      head = new Subscription.Next.UpToDate(after, Optional.empty());
    }
    receivers.forEach(Subscription::wake);
    return receivers.size();
  }

  private void deliver(
      List<KeyChange> changes, SharedPage.Cursors cursors, Set<Subscription> receivers) {
    Supplier<Optional<SharedPage>> encode =
        () -> SharedPage.encode(changes, cursors, receivers.size(), format, memory);
    Optional<SharedPage> page = encode.get();
    if (page.isEmpty()) { // slow clients lose their pages first
      subscriptions.all().stream().filter(Subscription::hasPages).forEach(Subscription::drop);
      page = encode.get();
    }
    for (Subscription receiver : receivers) {
      page.ifPresentOrElse(
          shared -> receiver.offer(shared, context.limits().queuedBytesMax()), receiver::drop);
    }
  }

  synchronized void endIfUnused() {
    if (subscriptions.all().isEmpty()) {
      end(new FeedEnd.Stopped());
    }
  }

  synchronized void endIfCurrent(Assignment reader, FeedEnd why) {
    if (isCurrent(reader)) {
      end(why);
    }
  }

  synchronized void end(FeedEnd why) {
    if (head.end().isEmpty()) {
      head = new Subscription.Next.UpToDate(head.cursor(), Optional.of(why));
      retireReaders();
      subscriptions.all().forEach(Subscription::wake);
    }
  }

  private synchronized void retireReaders() {
    assignments.clear();
    LockSupport.unpark(starter);
  }
}
