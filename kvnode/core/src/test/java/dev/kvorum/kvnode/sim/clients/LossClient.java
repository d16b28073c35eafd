package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.machine.read.LockPage;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.TransactionHistory;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Uses a keyspace that loses shards. ETags rise, and each acknowledged write outside the lost
 * shards is there in the end, or was saved as undecided (safety rules D4 to D6).
 */
public final class LossClient {
  public static final String NAME = "single";
  private static final String PREFIX = TransactionHistory.PREFIX + "-single";
  private static final List<String> REGISTERS =
      IntStream.range(0, 12).mapToObj(i -> PREFIX + i).toList();
  private final SimContext context;
  private final List<SimNode> nodes;
  private final SplittableRandom random;
  private final Consumer<SimNode> committedBy;
  private final Map<String, Long> versions = new HashMap<>();
  private final Set<String> acknowledged = new TreeSet<>();
  private final Set<String> saved = new HashSet<>();
  private final List<HashRange> lost = new ArrayList<>();

  /** Positions in lost shards. */
  private final List<WatchPosition> watches = new ArrayList<>();

  private int transactions;

  /**
   * @param committedBy gets the coordinator of each transaction, which has yet to finish it
   */
  public LossClient(
      SimContext context,
      List<SimNode> nodes,
      SplittableRandom random,
      Consumer<SimNode> committedBy) {
    this.context = context;
    this.nodes = nodes;
    this.random = random;
    this.committedBy = committedBy;
  }

  public void begin() {
    context
        .events()
        .after(
            random.nextLong(100 * MILLI),
            () -> {
              if (context.hasRequests()) {
                SimNode node = MetaClient.someNode(nodes, random);
                String key = REGISTERS.get(random.nextInt(REGISTERS.size()));
                node.serve(
                    random.nextBoolean()
                        ? store -> write(node, store, key)
                        : store -> transact(node, store));
                begin();
              }
            });
  }

  /** Acknowledged writes of these hashes may be missing in the end. */
  public void mayLose(HashRange range) {
    lost.add(range);
  }

  public void fenced(HashRange range) {
    REGISTERS.stream()
        .filter(key -> range.contains(hash(key)) && versions.containsKey(key))
        .findFirst()
        .ifPresent(
            key -> watches.add(new WatchPosition(range, versions.get(key), versions.get(key))));
  }

  public void saved(LockPage page) {
    page.locks().stream()
        .flatMap(locks -> locks.keys().stream())
        .forEach(lock -> saved.add(new String(lock.key(), StandardCharsets.UTF_8)));
  }

  /** A node that was given up has just started with its disk. */
  public void writeThrough(SimNode returned) {
    for (String key : REGISTERS) {
      returned.serve(
          store ->
              SimFailure.check(
                  !write(returned, store, key), "a node that was given up takes no write", key));
    }
  }

  /** On the thread of a request, in a healed cluster. */
  public void check(SimNode node, KeyValueStore store) {
    for (String key : acknowledged) {
      Outcome found =
          store.read(NAME, SimClient.bytes(key), Consistency.LINEARIZABLE, deadline(node));
      if (!(found instanceof Outcome.Found)
          && lost.stream().noneMatch(range -> range.contains(hash(key)))) {
        SimFailure.check(
            found instanceof Outcome.Missing && saved.contains(key) && !lost.isEmpty(),
            "an acknowledged write of a sound shard is there, or saved",
            key,
            found);
        context.totals().count("acknowledged writes that were only saved");
      }
    }
    new TreeMap<>(versions).forEach((key, version) -> checkVersion(node, store, key, version));
    for (WatchPosition position : watches) {
      ChangesResult answer =
          store.changes(
              NAME,
              new ChangesRequest(
                  List.of(position), KeyRange.ALL, WatchedChanges.LATEST, 10, 1 << 20),
              deadline(node));
      SimFailure.check(
          answer instanceof ChangesResult.Gone,
          "a watch doesn't go on over a lost shard",
          position,
          answer);
    }
    REGISTERS.forEach(
        key ->
            SimFailure.check(write(node, store, key), "each shard takes writes in the end", key));
  }

  private void checkVersion(SimNode node, KeyValueStore store, String key, long acknowledged) {
    Outcome read = store.read(NAME, SimClient.bytes(key), Consistency.LINEARIZABLE, deadline(node));
    SimFailure.check(
        read instanceof Outcome.Found found
            ? found.version() >= acknowledged
            : lost.stream().anyMatch(range -> range.contains(hash(key))),
        "a key outside the lost shards is there, and no ETag falls",
        key,
        acknowledged,
        read);
  }

  private boolean write(SimNode node, KeyValueStore store, String key) {
    long before = versions.getOrDefault(key, 0L);
    long version =
        switch (store.write(NAME, put(key), deadline(node))) {
          case Outcome.Created(long given) -> given;
          case Outcome.Replaced(long given) -> given;
          default -> 0;
        };
    if (version > 0) {
      SimFailure.check(
          version > before, "ETags rise over the loss of a shard", key, before, version);
      versions.merge(key, version, Math::max);
    }
    return version > 0;
  }

  private void transact(SimNode node, KeyValueStore store) {
    String name = PREFIX + "-" + transactions++;
    List<String> keys = List.of(name + "a", name + "b", name + "c");
    var all =
        new Transaction(
            keys.stream().<Transaction.Op>map(LossClient::put).toList(), Optional.empty());
    if (store.write(NAME, all, deadline(node)) instanceof Outcome.Committed) {
      acknowledged.addAll(keys);
      committedBy.accept(node);
    }
  }

  private long deadline(SimNode node) {
    return node.clock().nanos() + (context.hasRequests() ? SimClient.DEADLINE_NANOS : 10 * SECOND);
  }

  private static Command.Put put(String key) {
    return new Command.Put(SimClient.bytes(key), new byte[1], Condition.ALWAYS, Optional.empty());
  }

  private static int hash(String key) {
    return PartitionKey.hash(SimClient.bytes(key));
  }
}
