package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.chaos.history.TransactionCall;
import dev.kvorum.chaos.history.TransactionCall.End;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.Snapshot;
import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.TransactionHistory;
import dev.kvorum.kvnode.sim.checkers.TransactionHistory.Seen;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Reads and replaces a few keys by transactions and by plain requests, at a steady rate. Some
 * transactions hold only while a lease lives, a key with a short TTL.
 */
public final class TransactionClient {
  private static final String LEASE = TransactionHistory.PREFIX + "-lease";

  /** The value of a lease once it has expired. */
  private static final String EXPIRED = "expired";

  private final SimContext context;
  private final SplittableRandom random;
  private final TransactionSender sender;
  private final TransactionHistory history;
  private int calls;
  private Optional<String> lease = Optional.empty();

  private TransactionClient(SimContext context, List<SimNode> nodes, SplittableRandom random) {
    this.context = context;
    this.random = random;
    sender = new TransactionSender(context, nodes, random.split());
    history = context.history().keys().transactions();
  }

  /** Begins all clients of transactions. */
  public static void begin(SimContext context, List<SimNode> nodes, SplittableRandom random) {
    new TransactionClient(context, nodes, random.split()).goOn();
    for (int i = 0; i < BankClient.COUNT; i++) {
      new BankClient(i, context, nodes, random.split()).goOn();
    }
    String keyspace =
        context.scenario().has(Feature.KEYSPACES) ? KeyspaceClient.NAME : RestoreClient.NAME;
    for (int i = 0; i < WholeWriteClient.COUNT; i++) {
      new WholeWriteClient(new TransactionSender(context, nodes, random.split()), keyspace).goOn();
    }
    new StepReplays(context, nodes, random.split()).begin();
    if (DeadlineClient.isIn(context.scenario())) {
      new DeadlineClient(
              context, new TransactionSender(context, nodes, random.split()), random.split())
          .goOn(0);
    }
  }

  private void goOn() {
    if (!context.hasRequests()) {
      return;
    }
    String name = "t" + ++calls;
    long began = context.now();
    switch (random.nextInt(16)) {
      case 0, 1 ->
          sender.read(
              registers(random.nextInt(2, 5)),
              found -> history.read(name, began, context.now(), found));
      case 2, 3, 4, 5 -> get(registers(1).getFirst());
      case 6 -> scan(name);
      case 7 -> snapshot(name);
      case 8 -> takeLease(name);
      case 9 -> sender.write(new Transaction(notes(name), Optional.empty()), _ -> {});
      case 10 -> put(name);
      default -> transact(name, lease.filter(_ -> random.nextInt(8) == 0));
    }
    context
        .events()
        .after(random.nextLong(random.nextInt(3) == 0 ? MILLI : 80 * MILLI), this::goOn);
  }

  private List<String> registers(int count) {
    List<String> all = new ArrayList<>(TransactionHistory.REGISTERS);
    Collections.shuffle(all, random);
    return all.subList(0, count);
  }

  private void get(String key) {
    long began = context.now();
    sender.get(key, seen -> history.read("get", began, context.now(), Map.of(key, seen)));
  }

  /** A page is linearizable for each key. */
  private void scan(String name) {
    long began = context.now();
    var range =
        new KeyRange(
            SimClient.bytes(TransactionHistory.PREFIX + "0"),
            SimClient.bytes(TransactionHistory.PREFIX + "9"));
    ScanRequest request = request(range);
    sender.ask(
        (store, deadline) -> store.scan(ClusterState.DEFAULT_KEYSPACE, request, deadline),
        new ScanResult.Refused(new Outcome.NoLeader()),
        result -> {
          if (result instanceof ScanResult.Page page) {
            Map<String, Seen> rows = new HashMap<>();
            addRows(page, rows);
            TransactionHistory.REGISTERS.stream()
                .filter(
                    key ->
                        page.more().filter(rest -> rest.contains(SimClient.bytes(key))).isEmpty())
                .forEach(
                    key ->
                        history.read(
                            name,
                            began,
                            context.now(),
                            Map.of(key, rows.getOrDefault(key, Seen.MISSING))));
          }
        });
  }

  private ScanRequest request(KeyRange range) {
    Direction direction = random.nextBoolean() ? Direction.FORWARD : Direction.REVERSE;
    return new ScanRequest(
        range, direction, Consistency.LINEARIZABLE, random.nextInt(1, 60), 1 << 20);
  }

  private static void addRows(ScanResult.Page page, Map<String, Seen> rows) {
    page.rows()
        .forEach(
            row ->
                rows.put(
                    new String(row.key(), StandardCharsets.UTF_8),
                    Seen.of(row.value(), row.version())));
  }

  private void snapshot(String name) {
    long began = context.now();
    ScanRequest first = request(KeyRange.ALL);
    sender.ask(
        (store, deadline) -> readSnapshot(store, first, deadline),
        Optional.<Map<String, Seen>>empty(),
        rows -> {
          context.totals().count(rows.isPresent() ? "snapshots checked" : "snapshots refused");
          rows.ifPresent(all -> history.readAll("snapshot " + name, began, context.now(), all));
        });
  }

  private static Optional<Map<String, Seen>> readSnapshot(
      KeyValueStore store, ScanRequest first, long deadlineNanos) {
    Map<String, Seen> rows = new HashMap<>();
    try (Snapshot snapshot = store.snapshot(ClusterState.DEFAULT_KEYSPACE)) {
      for (Optional<KeyRange> rest = Optional.of(first.range()); rest.isPresent(); ) {
        if (!(snapshot.scan(first.within(rest.get()), deadlineNanos)
            instanceof ScanResult.Page page)) {
          return Optional.empty();
        }
        addRows(page, rows);
        rest = page.more();
      }
    }
    return Optional.of(rows);
  }

  /** Its expiry counts as a transaction that may happen at any time. */
  private void takeLease(String name) {
    String key = LEASE + calls;
    long ttlMillis = random.nextLong(20, 500);
    long began = context.now();
    sender.write(
        new Command.Put(
            SimClient.bytes(key),
            SimClient.bytes(name),
            OptionalLong.of(ttlMillis),
            Condition.ALWAYS,
            Optional.empty()),
        outcome -> {
          if (outcome instanceof Outcome.Created(long etag)) {
            history.saw(key, new Seen(name, etag));
            history.add(
                new TransactionCall(
                    name,
                    began,
                    context.now(),
                    End.COMMITTED,
                    Map.of(key, TransactionCall.MISSING),
                    Map.of(key, name)));
            history.add(
                new TransactionCall(
                    "expiry", began, 0, End.UNKNOWN, Map.of(key, name), Map.of(key, EXPIRED)));
            lease = Optional.of(key);
            long end = began + ttlMillis * MILLI;
            context
                .events()
                .at(
                    Math.max(context.now(), end - random.nextLong(10 * MILLI)),
                    () -> transact(name + "-held", Optional.of(key)));
            context
                .events()
                .at(
                    Math.max(context.now(), end + random.nextLong(10 * MILLI)),
                    () -> getLease(key));
          }
        });
  }

  /** Whoever finds it gone relies on that, and reads what its holder may write. */
  private void getLease(String key) {
    long began = context.now();
    sender.get(
        key,
        seen -> {
          history.read(
              "get",
              began,
              context.now(),
              Map.of(key, seen.etag() == 0 ? new Seen(EXPIRED, 0) : seen));
          if (seen.etag() == 0) {
            context.events().after(1, () -> registers(3).forEach(this::get));
          }
        });
  }

  private void put(String name) {
    String key = registers(1).getFirst();
    Map<String, String> read = new HashMap<>();
    send(
        name,
        new Command.Put(
            SimClient.bytes(key), SimClient.bytes(name), unchanged(key, read), Optional.empty()),
        read,
        Map.of(key, name));
  }

  private void transact(String name, Optional<String> held) {
    List<Transaction.Op> operations = new ArrayList<>();
    Map<String, String> read = new HashMap<>();
    Map<String, String> written = new HashMap<>();
    boolean isNamed = random.nextInt(3) == 0;
    for (String key : registers(random.nextInt(2, 5))) {
      byte[] bytes = SimClient.bytes(key);
      int kind = written.isEmpty() ? 0 : random.nextInt(isNamed ? 3 : 4);
      operations.add(
          switch (kind) {
            case 0 -> {
              written.put(key, name);
              yield new Command.Put(
                  bytes, SimClient.bytes(name), unchanged(key, read), Optional.empty());
            }
            case 1, 2 -> new Transaction.Check(bytes, unchanged(key, read));
            default -> new Transaction.Get(bytes);
          });
    }
    held.ifPresent(key -> operations.add(holding(key, read)));
    operations.add(notes(name).getFirst());
    Collections.shuffle(operations, random);
    Optional<RequestId> id =
        isNamed ? Optional.of(new IdempotencyKey(SimClient.bytes(name))) : Optional.empty();
    send(name, new Transaction(operations, id), read, written);
  }

  private Transaction.Op holding(String key, Map<String, String> read) {
    return random.nextBoolean()
        ? new Transaction.Check(SimClient.bytes(key), unchanged(key, read))
        : new Command.Touch(
            SimClient.bytes(key), random.nextLong(20, 500), unchanged(key, read), Optional.empty());
  }

  private List<Transaction.Op> notes(String name) {
    return random
        .ints(0, TransactionHistory.NOTES.size())
        .distinct()
        .limit(4)
        .mapToObj(number -> note(number, name))
        .toList();
  }

  private Transaction.Op note(int number, String name) {
    byte[] key = SimClient.bytes(TransactionHistory.NOTES.get(number));
    return random.nextInt(4) == 0
        ? new Command.Delete(key, Condition.ALWAYS, Optional.empty())
        : new Command.Put(key, SimClient.bytes(name), Condition.ALWAYS, Optional.empty());
  }

  private Condition unchanged(String key, Map<String, String> read) {
    Seen seen = history.newest(key);
    read.put(key, seen.value());
    return seen.etag() == 0 ? new Condition.Absent() : new Condition.VersionIs(seen.etag());
  }

  private void send(
      String name, Command command, Map<String, String> read, Map<String, String> written) {
    long began = context.now();
    sender.write(
        command,
        outcome -> {
          End end = endOf(outcome);
          context
              .trace()
              .note(
                  "transactions",
                  0,
                  name.hashCode() + end.ordinal(),
                  () -> name + " " + read + written + " " + outcome);
          if (outcome instanceof Outcome.Committed(List<Outcome> outcomes)) {
            List<Transaction.Op> operations = ((Transaction) command).operations();
            IntStream.range(0, outcomes.size())
                .forEach(i -> learn(operations.get(i), outcomes.get(i), read));
            command.requestId().ifPresent(_ -> repeat(command, outcome));
          } else if (end == End.COMMITTED) {
            learn((Command.Put) command, outcome, read);
          }
          history.add(new TransactionCall(name, began, context.now(), end, read, written));
        });
  }

  private void learn(Transaction.Op operation, Outcome outcome, Map<String, String> read) {
    String key = new String(operation.key(), StandardCharsets.UTF_8);
    switch (operation) {
      case Transaction.Get _ -> {
        history.saw(key, TransactionSender.seen(outcome));
        read.put(key, TransactionSender.seen(outcome).value());
      }
      case Command.Put put when outcome instanceof Outcome.Created(long etag) ->
          history.saw(key, Seen.of(put.value(), etag));
      case Command.Put put ->
          history.saw(key, Seen.of(put.value(), ((Outcome.Replaced) outcome).version()));
      default -> {}
    }
  }

  private void repeat(Command command, Outcome.OfWrite first) {
    sender.write(
        command,
        again ->
            SimFailure.check(
                again.equals(first)
                    || again instanceof Outcome.Refusal
                    || again instanceof Outcome.Unknown,
                "a repeat gets the first answer",
                first,
                again));
  }

  private static End endOf(Outcome.OfWrite outcome) {
    return switch (outcome) {
      case Outcome.Committed _, Outcome.Created _, Outcome.Replaced _ -> End.COMMITTED;
      case Outcome.NotCommitted _, Outcome.PreconditionFailed _, Outcome.Refusal _ -> End.NOT_DONE;
      case Outcome.Unknown _, Outcome.Superseded _ -> End.UNKNOWN;
      default -> throw new SimFailure("a transaction ends like this: " + outcome);
    };
  }
}
