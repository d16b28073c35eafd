package dev.kvorum.kvnode.sim.users;

import static dev.kvorum.kvnode.sim.users.TwoUsers.KEYSPACE;
import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.Snapshot;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.world.SimNode;
import dev.kvorum.kvnode.watch.ChangeStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Sends the requests of one user, on keys that no other user writes. No request is repeated. */
final class SimUser {

  /** Both users have the same timeout, so the light user can't outwait the heavy user. */
  static final long TIMEOUT_NANOS = 2_000 * MILLI;

  private static final int KEYS = 64;
  private static final int SMALL_BYTES = 16;

  /** A page with such a row needs a reservation. */
  private static final int WIDE_BYTES = 5 << 10;

  private static final String WIDE_KEY = "wide";

  /**
   * @param largeBytes of the value of a large put
   * @param recordedChecks how many checks accompany a put with an idempotency key
   * @param holdNanos how long a snapshot or a watch stays open
   */
  record Habits(String name, int largeBytes, int recordedChecks, long holdNanos) {}

  private final Habits habits;
  private final SimContext context;
  private final UserWatches watches;
  private final SplittableRandom random;
  private int sent;

  SimUser(Habits habits, SimContext context, UserWatches watches, SplittableRandom random) {
    this.habits = habits;
    this.context = context;
    this.watches = watches;
    this.random = random;
  }

  /**
   * Sends a request.
   *
   * @param end gets the reason if the request was not served. A node that dies gives no answer
   */
  void send(SimNode node, Load load, Consumer<Optional<String>> end) {
    serve(
        node,
        store -> {
          Optional<String> failure = request(node, store, load);
          String words = "%s user, %s: %s".formatted(habits.name(), load, failure.orElse("served"));
          context.totals().count(words);
          context.trace().note("users", node.ordinal(), words.hashCode(), () -> words);
          end.accept(failure);
        });
  }

  /** Writes the row that makes the pages of scans need memory. */
  void putWideRow(SimNode node) {
    serve(node, store -> store.write(KEYSPACE, put(bytes(WIDE_KEY), WIDE_BYTES), deadline(node)));
  }

  /** Binds the user to the request's thread, as the HTTP server does. */
  private void serve(SimNode node, Consumer<KeyValueStore> request) {
    int connection = sent++;
    var requester = new Requester(new Tenant(habits.name(), KEYSPACE), new FastClient(connection));
    node.serve(store -> Requester.binding(() -> requester).run(() -> request.accept(store)));
  }

  private record FastClient(int connection) implements Requester.Client {
    @Override
    public boolean cutOffIfSlow() {
      return false;
    }
  }

  private Optional<String> request(SimNode node, KeyValueStore store, Load load) {
    long deadline = deadline(node);
    return switch (load) {
      case PUTS -> failure(store.write(KEYSPACE, put(key(), SMALL_BYTES), deadline));
      case GROUPS -> writeGroup(store, deadline);
      case GETS -> failure(store.read(KEYSPACE, key(), Consistency.LINEARIZABLE, deadline));
      case LARGE_PUTS -> {
        Command.Put put = put(bytes(habits.name() + "-large"), habits.largeBytes());
        yield failure(store.write(KEYSPACE, put, deadline));
      }
      case RECORDED_WRITES -> failure(store.write(KEYSPACE, recordedWrite(), deadline));
      case TRANSACTIONS -> failure(store.write(KEYSPACE, transaction(), deadline));
      case SCANS -> failure(store.scan(KEYSPACE, wideRows(), deadline));
      case SNAPSHOTS -> readSnapshot(node, store, deadline);
      case WATCHES -> watch(node, store);
    };
  }

  private Optional<String> writeGroup(KeyValueStore store, long deadline) {
    Command.Put first = put(key(), SMALL_BYTES);
    var shard = store.groupOf(KEYSPACE, first.key());
    if (shard.isEmpty()) {
      return failure(store.write(KEYSPACE, first, deadline));
    }
    byte[] other = key();
    List<Command.Write> writes =
        !Arrays.equals(other, first.key()) && store.groupOf(KEYSPACE, other).equals(shard)
            ? List.of(first, put(other, SMALL_BYTES))
            : List.of(first);
    return store.writeGroup(KEYSPACE, new WriteGroup(writes), deadline).stream()
        .flatMap(outcome -> failure(outcome).stream())
        .findFirst();
  }

  /** The record of a transaction grows with its operations. */
  private Command recordedWrite() {
    var id = new IdempotencyKey(bytes(habits.name() + random.nextLong()));
    Command.Put put = put(key(), SMALL_BYTES);
    if (habits.recordedChecks() == 0) {
      return put.with(Optional.of(id));
    }
    var check = new Transaction.Check(put.key(), Condition.ALWAYS);
    List<Transaction.Op> operations =
        new ArrayList<>(Collections.nCopies(habits.recordedChecks(), check));
    operations.add(put);
    return new Transaction(operations, Optional.of(id));
  }

  /** The gets make the transaction need more memory, and few transactions meet at a lock. */
  private Transaction transaction() {
    String prefix = habits.name() + "-absent-" + random.nextInt() + "-";
    List<Transaction.Op> operations =
        IntStream.range(0, 6)
            .<Transaction.Op>mapToObj(
                i -> i == 0 ? put(key(), SMALL_BYTES) : new Transaction.Get(bytes(prefix + i)))
            .toList();
    return new Transaction(operations, Optional.empty());
  }

  private Optional<String> readSnapshot(SimNode node, KeyValueStore store, long deadline) {
    try (Snapshot snapshot = store.snapshot(KEYSPACE)) {
      Optional<String> failure = failure(snapshot.scan(wideRows(), deadline));
      if (failure.isEmpty()) {
        node.clock().sleepNanos(this, habits.holdNanos());
      }
      return failure;
    }
  }

  private Optional<String> watch(SimNode node, KeyValueStore store) {
    Optional<ChangeStream> opened =
        watches.of(node, store).open(KEYSPACE, bytes(WIDE_KEY), WatchedChanges.LATEST, () -> false);
    if (opened.isEmpty()) {
      return Optional.of("no room");
    }
    try (ChangeStream stream = opened.get()) {
      if (stream.beginNow() instanceof ChangesResult.Refused refused) {
        return failure(refused.why());
      }
      node.clock().sleepNanos(this, habits.holdNanos());
      return Optional.empty();
    }
  }

  private static ScanRequest wideRows() {
    return new ScanRequest(
        KeyRange.prefix(bytes(WIDE_KEY)), Direction.FORWARD, Consistency.LINEARIZABLE, 10, 1 << 20);
  }

  private static Optional<String> failure(ScanResult result) {
    return result instanceof ScanResult.Refused(Outcome.Refusal why)
        ? failure(why)
        : Optional.empty();
  }

  private static Optional<String> failure(Outcome outcome) {
    return outcome instanceof Outcome.Refusal || outcome instanceof Outcome.Unknown
        ? Optional.of(outcome.getClass().getSimpleName())
        : Optional.empty();
  }

  private static long deadline(SimNode node) {
    return node.clock().nanos() + TIMEOUT_NANOS;
  }

  private byte[] key() {
    return bytes(habits.name() + "-" + random.nextInt(KEYS));
  }

  private static Command.Put put(byte[] key, int valueBytes) {
    return new Command.Put(key, new byte[valueBytes], Condition.ALWAYS, Optional.empty());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
