package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.RangeDeletion;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.KeyChanges.Change;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;

/**
 * Writes keys, deletes ranges of them and lists them, all at the same time. Checks that an
 * unchanged key is gone after a deletion, and that no write is deleted which no deletion has seen.
 */
public final class RangeClient {

  private final SimContext context;
  private final List<SimNode> nodes;
  private final SplittableRandom random;
  private final WriteSender sender;
  private final RangeKeys keys;

  /** Key and version of each row that the scan of a deletion has returned. */
  private final Set<String> seen = new HashSet<>();

  private long deletionsReported;
  private boolean stopped;

  public RangeClient(SimContext context, List<SimNode> nodes, SplittableRandom random) {
    this.context = context;
    this.nodes = nodes;
    this.random = random;
    sender =
        new WriteSender("ranges", ClusterState.DEFAULT_KEYSPACE, context, nodes, random.split());
    keys = new RangeKeys(context.history().keys());
  }

  /** It waits for no answer, as a node that dies gives none. */
  public void begin() {
    repeat(50 * MILLI, this::write);
    repeat(800 * MILLI, () -> atSomeNode(this::delete));
    repeat(800 * MILLI, () -> atSomeNode(new RangeListing(context, keys, random.split())::run));
  }

  public void stop() {
    stopped = true;
  }

  private void repeat(long pauseNanosMax, Runnable step) {
    context
        .events()
        .after(
            random.nextLong(pauseNanosMax),
            () -> {
              if (!stopped) {
                step.run();
                repeat(pauseNanosMax, step);
              }
            });
  }

  private void atSomeNode(BiConsumer<SimNode, KeyValueStore> request) {
    List<SimNode> running = SimNode.thoseUp(nodes);
    if (!running.isEmpty()) {
      SimNode node = running.get(random.nextInt(running.size()));
      node.serve(store -> request.accept(node, store));
    }
  }

  private void write() {
    String key = RangeKeys.ALL.get(random.nextInt(RangeKeys.ALL.size()));
    sender.write(
        new Command.Put(
            SimClient.bytes(key), RangeKeys.valueOf(key), Condition.ALWAYS, Optional.empty()),
        _ -> {});
  }

  private void delete(SimNode node, KeyValueStore store) {
    KeyRange range = KeyRange.prefix(SimClient.bytes(RangeKeys.somePrefix(random)));
    Map<String, Change> before = keys.presentIn(range);
    RangeDeletion.Pages pages =
        (keyspace, request, until) -> remember(store.scan(keyspace, request, until), range);
    RangeDeletion.Result result =
        new RangeDeletion(
                store,
                pages,
                () -> true,
                node.requestThreads(),
                node.clock(),
                random.nextInt(1, 10))
            .run(
                ClusterState.DEFAULT_KEYSPACE,
                range,
                node.clock().nanos() + random.nextLong(300 * MILLI));
    context.totals().count("range deletions: " + result.getClass().getSimpleName());
    if (result instanceof RangeDeletion.Deleted(long deleted, Optional<KeyRange> rest)) {
      deletionsReported += deleted;
      for (String key : keys.unchangedSince(before)) {
        SimFailure.check(
            rest.isPresent() && rest.get().contains(SimClient.bytes(key)),
            "an unchanged key of a deleted range is gone",
            key);
      }
    }
    checkDeletions();
  }

  private ScanResult remember(ScanResult result, KeyRange range) {
    if (result instanceof ScanResult.Page page) {
      page.rows().stream()
          .filter(row -> range.contains(row.key()))
          .forEach(row -> seen.add(RangeKeys.text(row.key()) + "@" + row.version()));
    }
    return result;
  }

  /** Nobody else deletes these keys. */
  private void checkDeletions() {
    long applied = 0;
    for (String key : RangeKeys.ALL) {
      List<Change> changes = context.history().keys().changes(key);
      for (int i = 1; i < changes.size(); i++) {
        if (!changes.get(i).present()) {
          applied++;
          String deleted = key + "@" + changes.get(i - 1).version();
          SimFailure.check(
              seen.contains(deleted) || context.history().keys().wasDeletedInShard(deleted),
              "a write after the scan of a range deletion stays",
              deleted);
        }
      }
    }
    SimFailure.check(
        deletionsReported <= applied, "a deleted key is counted once", deletionsReported, applied);
  }
}
