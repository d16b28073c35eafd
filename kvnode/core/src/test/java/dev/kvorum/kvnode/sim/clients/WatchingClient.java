package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.ChangeSequences;
import dev.kvorum.kvnode.sim.checkers.KeyChanges;
import dev.kvorum.kvnode.sim.checkers.RunChecker;
import dev.kvorum.kvnode.sim.checkers.TransactionHistory;
import dev.kvorum.kvnode.sim.world.SimNode;
import dev.kvorum.kvnode.watch.ChangeStream;
import dev.kvorum.kvnode.watch.ListCursor;
import dev.kvorum.kvnode.watch.WatchClient;
import dev.kvorum.kvnode.watch.WatchContext;
import dev.kvorum.kvnode.watch.WatchCursor;
import dev.kvorum.kvnode.watch.Watches;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Keeps a copy of all keys by a watch, which it loses again and again and continues at some other
 * node. Checks that no key goes back in time, and that the copy ends like the store.
 */
public final class WatchingClient {
  /** The prefix of the watch. */
  private static final byte[] ALL_KEYS = {};

  private static final long CONNECTED_NANOS_MAX = 2 * SECOND;

  /** For connections that break while keys are listed, or within a group of changes. */
  private static final long CONNECTED_BRIEFLY_NANOS_MAX = 50 * MILLI;

  /** So few that many pages are cut off. */
  private static final int ROWS_MAX = 5;

  /** Between two messages, so that connections break within groups of them. */
  private static final long LATENCY_NANOS_MAX = 10 * MILLI;

  /** So few that the feed drops some watches. */
  private static final int QUEUED_BYTES_MAX = 1000;

  /** Those of each run of a node. */
  private final IdentityHashMap<KeyValueStore, Watches> watches = new IdentityHashMap<>();

  private final SimContext context;
  private final List<SimNode> nodes;
  private final SplittableRandom random;

  /** The version of each key that the copy has. */
  private final Map<String, Long> copy = new HashMap<>();

  /** The highest version of each key that it was told of, by a put or a deletion. */
  private final Map<String, Long> newest = new HashMap<>();

  /** The keys that were listed since the copy was begun anew. */
  private final Set<String> listed = new HashSet<>();

  /** Of a watch of all changes. */
  private final Optional<ChangeSequences> sequences;

  /** In the other runs a broken list begins again, as it does for clients that don't ask. */
  private final boolean resumesLists;

  private Optional<WatchCursor> cursor = Optional.empty();

  /** Where the list goes on, until the client has all keys. */
  private Optional<ListCursor> inList = Optional.empty();

  private long connection;

  /** When the last message arrives: the next one never overtakes it. */
  private long lastArrival;

  private boolean faultsAreOver;
  private boolean isStopped;

  public WatchingClient(
      SimContext context,
      List<SimNode> nodes,
      SplittableRandom random,
      Optional<ChangeSequences> sequences) {
    this.sequences = sequences;
    this.context = context;
    this.nodes = nodes;
    this.random = random;
    resumesLists = context.scenario().random("resumed lists").nextBoolean();
  }

  public void begin() {
    context.events().after(random.nextLong(200 * MILLI), this::connect);
  }

  /** From now on it stays connected. */
  public void settle() {
    faultsAreOver = true;
  }

  /** Ends the watch for good. */
  public void stop() {
    isStopped = true;
    connection++;
  }

  private void connect() {
    if (isStopped) {
      return;
    }
    long number = ++connection;
    List<SimNode> running = SimNode.thoseUp(nodes);
    if (running.isEmpty()) {
      begin();
      return;
    }
    SimNode node = running.get(random.nextInt(running.size()));
    node.onDeath(() -> disconnected(number));
    if (!faultsAreOver) {
      long most = random.nextInt(2) == 0 ? CONNECTED_NANOS_MAX : CONNECTED_BRIEFLY_NANOS_MAX;
      context.events().after(random.nextLong(most), () -> disconnected(number));
    }
    lastArrival = context.now();
    if (random.nextInt(20) == 0) {
      forgetCursors();
    }
    boolean beginsAnew = cursor.isEmpty() && inList.isEmpty();
    if (beginsAnew) {
      listed.clear();
      if (sequences.isPresent()) {
        sequences.get().beginAnew();
        newest.clear();
      }
    }
    note("connects to " + node.ordinal() + (beginsAnew ? " from the start" : ""));
    node.serve(store -> watch(store, node, number));
  }

  private void forgetCursors() {
    cursor = Optional.empty();
    inList = Optional.empty();
  }

  private void disconnected(long number) {
    if (number == connection) {
      connection++;
      begin();
    }
  }

  /** Runs on a thread of the node. */
  private void watch(KeyValueStore store, SimNode node, long number) {
    try (ChangeStream stream =
        watchesOf(node, store)
            .open(
                ClusterState.DEFAULT_KEYSPACE,
                ALL_KEYS,
                sequences.isPresent() ? WatchedChanges.ALL : WatchedChanges.LATEST,
                () -> number != connection)
            .orElseThrow()) {
      watch(stream, number);
    }
  }

  /** A feed outlasts a connection, so the next one finds it ahead of its cursor or behind it. */
  private Watches watchesOf(SimNode node, KeyValueStore store) {
    return watches.computeIfAbsent(
        store,
        _ -> {
          var limits =
              new WatchContext.Limits(
                  random.nextInt(1, ROWS_MAX), random.nextInt(QUEUED_BYTES_MAX));
          return new Watches(
              new WatchContext(
                  store,
                  node.requestThreads(),
                  node.clock(),
                  _ -> (change, out) -> out.write(change.key()),
                  limits),
              node.heap.budget());
        });
  }

  private void watch(ChangeStream stream, long number) {
    inList.ifPresent(_ -> context.totals().count("lists resumed"));
    ChangesResult begun =
        cursor
            .map(stream::beginAfter)
            .or(() -> inList.map(stream::resumeList))
            .orElseGet(stream::beginWithList);
    if (begun instanceof ChangesResult.Page) {
      run(stream, number);
    } else {
      send(number, () -> refused(begun));
    }
    send(number, () -> disconnected(number));
  }

  private void run(ChangeStream stream, long number) {
    try {
      stream.run(new Receiver(number));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void refused(ChangesResult why) {
    note("is refused: " + why.getClass().getSimpleName());
    if (why instanceof ChangesResult.Gone) {
      forgetCursors();
      context.totals().count("watches begun anew");
    }
  }

  private void send(long number, Runnable message) {
    lastArrival = Math.max(lastArrival, context.now()) + random.nextLong(LATENCY_NANOS_MAX);
    context
        .events()
        .at(
            lastArrival,
            () -> {
              if (number == connection) {
                message.run();
              }
            });
  }

  private void changed(KeyChange change, Optional<WatchCursor> reached) {
    String key = new String(change.key(), StandardCharsets.UTF_8);
    note("is told " + change.type() + " " + key + " " + change.version());
    if (sequences.isPresent() && !sequences.get().isNew(key, change)) {
      reached.ifPresent(next -> cursor = Optional.of(next));
      return;
    }
    // A transaction may have reserved the ETag before the version at which its key was absent.
    boolean isReserved = TransactionHistory.isOwnKey(change.key());
    if (!isReserved || change.type() == KeyChange.Type.PUT) {
      SimFailure.check(
          change.etag() >= newest.getOrDefault(key, 0L),
          "a watch never goes back",
          key,
          change.etag(),
          newest.get(key));
      newest.put(key, change.etag());
    }
    if (change.type() == KeyChange.Type.PUT) {
      copy.put(key, change.etag());
      listed.add(key);
    } else {
      copy.remove(key);
    }
    reached.ifPresent(next -> cursor = Optional.of(next));
    context.totals().count("changes watched: " + change.type());
  }

  /** Why the copy isn't that of the store; empty if it is. */
  public Optional<String> missing() {
    sequences.ifPresent(ChangeSequences::checkSamples);
    for (int i = 0; i < context.scenario().keys(); i++) {
      String key = SimClient.key(i);
      Optional<Long> stored =
          context
              .history()
              .keys()
              .latest(key)
              .filter(KeyChanges.Change::present)
              .map(KeyChanges.Change::version);
      if (!stored.equals(Optional.ofNullable(copy.get(key)))) {
        return Optional.of(
            "a watching client has %s of %s, and the store %s"
                .formatted(copy.get(key), key, stored));
      }
    }
    var checker = new RunChecker(context, nodes);
    for (String key :
        context.scenario().has(Feature.TRANSACTIONS)
            ? TransactionHistory.NOTES
            : List.<String>of()) {
      Optional<Long> stored = checker.storedVersion(key);
      if (!stored.equals(Optional.ofNullable(copy.get(key)))) {
        return Optional.of(
            "a watching client has %s of %s, and the store %s"
                .formatted(copy.get(key), key, stored));
      }
    }
    // A lock without a TTL stays if its holder never heard that it had got it.
    return copy.keySet().stream()
        .filter(key -> LockClient.isLock(SimClient.bytes(key)))
        .filter(key -> !checker.storedVersion(key).equals(Optional.of(copy.get(key))))
        .findFirst()
        .map(key -> "a watching client still has " + key);
  }

  private void note(String words) {
    context.trace().note("watch", 0, words.hashCode(), () -> "watcher " + words);
  }

  /** The client's end of one connection, on the node's side. */
  private final class Receiver implements WatchClient {
    private final long number;

    Receiver(long number) {
      this.number = number;
    }

    @Override
    public void change(KeyChange change, Optional<WatchCursor> reached) {
      send(number, () -> changed(change, reached));
    }

    @Override
    public void keyWithCursor(KeyChange key, ListCursor after) {
      send(
          number,
          () -> {
            changed(key, Optional.empty());
            inList = resumesLists ? ListCursor.parse(after.text(), ALL_KEYS) : Optional.empty();
          });
    }

    @Override
    public void listed(WatchCursor reached) {
      send(
          number,
          () -> {
            note("has all keys");
            copy.keySet().retainAll(listed);
            cursor = Optional.of(reached);
            inList = Optional.empty();
            context.totals().count("copies listed");
          });
    }

    @Override
    public void idle(Optional<WatchCursor> reached) {
      reached.ifPresent(_ -> send(number, () -> cursor = reached));
    }

    @Override
    public void gone(Gone why) {
      send(number, () -> refused(new ChangesResult.Gone()));
    }

    @Override
    public void flush() {}
  }
}
