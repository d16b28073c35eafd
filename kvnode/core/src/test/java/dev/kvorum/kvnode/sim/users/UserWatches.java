package dev.kvorum.kvnode.sim.users;

import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.sim.world.SimNode;
import dev.kvorum.kvnode.watch.WatchContext;
import dev.kvorum.kvnode.watch.Watches;
import java.util.IdentityHashMap;

/** Gives each run of a node one {@link Watches} for both users, as its HTTP server would. */
final class UserWatches {

  private static final WatchContext.Limits LIMITS = new WatchContext.Limits(100, 64 << 10);

  /** Each run of a node has a budget of its own. */
  private final IdentityHashMap<HeapBudget, Watches> byRun = new IdentityHashMap<>();

  Watches of(SimNode node, KeyValueStore store) {
    return byRun.computeIfAbsent(
        node.heap.budget(),
        _ ->
            new Watches(
                new WatchContext(
                    store,
                    node.requestThreads(),
                    node.clock(),
                    _ -> (change, out) -> out.write(change.key()),
                    LIMITS),
                node.heap.budget()));
  }
}
