package dev.kvorum.kvnode.watch;

import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.route.KeyspaceLayout;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** The watches of one node, and what they share. Any thread. */
public final class Watches {
  /** The request, the range and the index each have the prefix. */
  private static final int PREFIX_COPIES = 4;

  private final WatchContext context;
  private final WatchMemory memory;
  private final SharedProbes probes = new SharedProbes();
  private final Map<WatchedKeyspace, ChangeFeed> feeds = new ConcurrentHashMap<>();

  public Watches(WatchContext context, HeapBudget heap) {
    this.context = context;
    memory = WatchMemory.of(heap, context.clock());
  }

  /**
   * A watch for the current thread, which closes it; empty if the heap has no room for it.
   *
   * @param isOver ends the stream soon after it returns true
   */
  public Optional<ChangeStream> open(
      String name, byte[] prefix, WatchedChanges changes, BooleanSupplier isOver) {
    KeyspaceLayout layout =
        context.store().layout(name).orElseGet(() -> new KeyspaceLayout(0, List.of()));
    var keyspace = new WatchedKeyspace(context, name, layout.id(), changes);
    long shards = layout.shards().size();
    long bytes = WatchMemory.WATCH_BYTES + (long) PREFIX_COPIES * prefix.length;
    long laterBytes =
        shards
            * (feeds.containsKey(keyspace) ? WatchMemory.POSITION_BYTES : WatchMemory.READER_BYTES);
    Requester requester = Requester.current();
    if (!memory.watches().tryReserve(requester, bytes + laterBytes)) {
      return Optional.empty();
    }
    memory.watches().release(requester, laterBytes);
    return Optional.of(new ChangeStream(this, keyspace, prefix, isOver, bytes));
  }

  WatchMemory memory() {
    return memory;
  }

  WatchedKeyspace.Probe present(WatchedKeyspace keyspace) {
    return probes.present(keyspace);
  }

  /**
   * @param start where the feed begins if the keyspace has none
   */
  Subscription subscribe(WatchedKeyspace keyspace, byte[] prefix, WatchCursor start) {
    while (true) {
      var fresh = new ChangeFeed(keyspace, memory.queuedPages(), prefix, start);
      ChangeFeed feed = Objects.requireNonNullElse(feeds.putIfAbsent(keyspace, fresh), fresh);
      Optional<Subscription> subscription = feed.subscribe(prefix);
      if (feed.equals(fresh)) {
        context
            .threads()
            .execute(
                () -> {
                  new ShardReaders(keyspace, feed, memory).run();
                  feeds.remove(keyspace, feed);
                });
      }
      if (subscription.isPresent()) {
        return subscription.get();
      }
      feeds.remove(keyspace, feed);
    }
  }
}
