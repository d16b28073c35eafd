package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.chaos.history.Condition;
import dev.kvorum.chaos.history.Input;
import dev.kvorum.chaos.history.Output;
import dev.kvorum.chaos.history.Recorder;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.ReadGroup;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import dev.kvorum.kvnode.sim.world.SimClock;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Sends one request after the other to a leaderless keyspace, each to any running node. */
public final class LeaderlessClient {

  public static final String GROUPED_READS = "leaderless groups read";
  public static final String GROUPED_WRITES = "leaderless groups written";

  private static final int GROUP_KEYS_MAX = 5;
  private static final int CUTS_ONE_IN = 50;
  private static final int STALLS_ONE_IN = 4;
  private static final long SHORT_CUT_NANOS = 10 * MILLI;

  private final LeaderlessClients all;
  private final int number;
  private final SplittableRandom random;

  /** Some clients wait for so long that their write is tried in several epochs. */
  private final long stallNanosMax;

  private int requests;

  LeaderlessClient(LeaderlessClients all, int number, SplittableRandom random) {
    this.all = all;
    this.number = number;
    this.random = random;
    stallNanosMax = random.nextBoolean() ? 0 : random.nextLong(8 * SECOND);
  }

  void goOn() {
    all.context().events().after(random.nextLong(4 * MILLI), this::next);
  }

  private void next() {
    if (all.isStopped(number)) {
      return;
    }
    List<SimNode> running = SimNode.thoseUp(all.nodes());
    if (running.isEmpty() || !all.exists()) {
      all.context().events().after(random.nextLong(100 * MILLI), this::next);
      return;
    }
    SimNode node =
        random.nextInt(4) == 0
            ? running.stream().max(Comparator.comparing(SimNode::startedAt)).orElseThrow()
            : running.get(random.nextInt(running.size()));
    String value = "l" + number + "-" + requests++;
    switch (random.nextInt(18)) {
      case 0, 1, 2 -> write(node, all.keys().withMajority(), Input.put(value));
      case 3, 13 -> write(node, all.keys().toDelete(), Input.delete());
      case 4, 5, 6, 7 -> read(node, all.keys().withMajority());
      case 8, 9 -> writeToOne(node, all.keys().withOneReplica(), Input.put(value));
      case 10 -> writeToOne(node, all.keys().withOneReplica(), Input.delete());
      case 11 -> scan(node, all.keys().neighbors());
      case 12 -> writeShortLived(node, Input.put(value));
      case 14 -> writeGroup(node, value);
      case 15, 16 -> readGroup(node);
      default -> readOne(node, all.keys().withOneReplica());
    }
  }

  private void write(SimNode node, String key, Input input) {
    cutOffSometimes(node);
    write(node, key, input, () -> {});
  }

  private void cutOffSometimes(SimNode node) {
    if (random.nextInt(CUTS_ONE_IN) == 0) {
      cutOffSoon(node, random.nextLong(100 * MILLI));
    }
  }

  /**
   * @param onThread runs on the request's thread, before the write
   */
  private void write(SimNode node, String key, Input input, Runnable onThread) {
    Recorder.Call call = all.recorder().invoke(number, key, input);
    send(
        node,
        key + " " + input.text(),
        store -> {
          onThread.run();
          return all.checkRising(
              node,
              () ->
                  store.write(LeaderlessClients.NAME, command(key, input), deadline(node.clock())));
        },
        outcome -> call.complete(outcome.map(end -> written(key, end)).orElse(Output.UNKNOWN)));
  }

  /** The write may be stuck on its node while the others delete the key and forget that. */
  private void writeShortLived(SimNode node, Input input) {
    String key = all.keys().shortLived();
    if (all.context().scenario().isMostlyLeaderless()
        && stallNanosMax > 0
        && random.nextInt(STALLS_ONE_IN) == 0) {
      write(node, key, input, () -> stallBeforeNextAttempt(node));
    } else {
      write(node, key, input);
    }
  }

  /** Loses some messages of the calling request, whose thread then gets no processor for long. */
  private void stallBeforeNextAttempt(SimNode node) {
    Thread request = Thread.currentThread();
    cutOffSoon(node, SHORT_CUT_NANOS);
    all.context()
        .events()
        .after(
            SHORT_CUT_NANOS, () -> node.carrier().stall(request, random.nextLong(stallNanosMax)));
  }

  private void cutOffSoon(SimNode node, long nanos) {
    all.context().events().after(random.nextLong(3 * MILLI / 2), () -> cutOff(node, nanos));
  }

  private Output written(String key, Outcome.OfWrite outcome) {
    return switch (outcome) {
      case Outcome.Replaced(long version) -> acknowledged(key, version);
      case Outcome.Deleted(long version) -> acknowledged(key, version);
      case Outcome.Unknown _ -> Output.UNKNOWN;
      case Outcome.Refusal _ -> Output.FAILED;
      default -> throw new SimFailure("a leaderless write ended as " + outcome);
    };
  }

  private Output acknowledged(String key, long version) {
    all.context().history().registers().acknowledgedByMajority(key, version);
    all.context().totals().count("leaderless writes");
    return Output.written(version);
  }

  /** Cuts a node off, as others shall find a write that only some replicas have. */
  private void cutOff(SimNode node, long nanos) {
    SimContext context = all.context();
    if (context.hasFaults()) {
      List<SimNode> others = all.nodes().stream().filter(other -> other != node).toList();
      others.forEach(other -> node.network().cut(node, other));
      context
          .events()
          .after(
              Math.min(nanos, context.scenario().nanos() - context.now()),
              () -> others.forEach(other -> node.network().mend(node, other)));
    }
  }

  private void read(SimNode node, String key) {
    Recorder.Call call = all.recorder().invoke(number, key, Input.get());
    send(
        node,
        key + " get",
        store ->
            store.read(
                LeaderlessClients.NAME,
                SimClient.bytes(key),
                Consistency.LINEARIZABLE,
                deadline(node.clock())),
        outcome -> call.complete(outcome.map(LeaderlessClients::output).orElse(Output.FAILED)));
  }

  /** A page is a linearizable read of each key that it covers. */
  private void scan(SimNode node, List<String> keys) {
    var range =
        new KeyRange(SimClient.bytes(keys.getFirst()), SimClient.bytes(keys.getLast() + "\0"));
    Direction direction = random.nextBoolean() ? Direction.FORWARD : Direction.REVERSE;
    var request =
        new ScanRequest(range, direction, Consistency.LINEARIZABLE, random.nextInt(1, 4), 1 << 10);
    readAll(
        node,
        keys,
        "scan",
        store -> {
          ScanResult result = store.scan(LeaderlessClients.NAME, request, deadline(node.clock()));
          return keys.stream().map(key -> scanned(SimClient.bytes(key), result)).toList();
        });
  }

  /** As the gets of a batch, which may repeat a key, and have room for few values. */
  private void readGroup(SimNode node) {
    List<String> keys = ofOneShard(Stream.generate(all.keys()::withMajority).limit(GROUP_KEYS_MAX));
    var group = new ReadGroup(keys.stream().map(SimClient::bytes).toList(), random.nextInt(40));
    readAll(
        node,
        keys,
        "get",
        store -> {
          List<Outcome.OfRead> outcomes =
              mayGroup(store, keys)
                  ? store.readGroup(LeaderlessClients.NAME, group, deadline(node.clock()))
                  : List.of();
          count(GROUPED_READS, outcomes, Outcome.Found.class);
          return outcomes.stream().map(LeaderlessClients::output).toList();
        });
  }

  /**
   * @param request returns what it has read of the first keys
   */
  private void readAll(
      SimNode node, List<String> keys, String what, Function<KeyValueStore, List<Output>> request) {
    List<Recorder.Call> calls =
        keys.stream().map(key -> all.recorder().invoke(number, key, Input.get())).toList();
    send(
        node,
        keys + " " + what,
        request,
        outputs -> {
          Iterator<Output> read = outputs.orElse(List.of()).iterator();
          calls.forEach(call -> call.complete(read.hasNext() ? read.next() : Output.FAILED));
        });
  }

  /** As the writes of a batch. */
  private void writeGroup(SimNode node, String value) {
    List<String> keys =
        ofOneShard(Stream.generate(all.keys()::withMajority).limit(GROUP_KEYS_MAX).distinct());
    List<Command.Write> writes = new ArrayList<>();
    List<Recorder.Call> calls = new ArrayList<>();
    for (String key : keys) {
      Input input = random.nextInt(4) == 0 ? Input.delete() : Input.put(value + "-" + calls.size());
      writes.add(command(key, input));
      calls.add(all.recorder().invoke(number, key, input));
    }
    cutOffSometimes(node);
    send(
        node,
        keys + " write " + value,
        store ->
            store.writeGroup(
                LeaderlessClients.NAME, new WriteGroup(writes), deadline(node.clock())),
        outcomes -> {
          count(GROUPED_WRITES, outcomes.orElse(List.of()), Outcome.Replaced.class);
          for (int i = 0; i < calls.size(); i++) {
            calls
                .get(i)
                .complete(
                    outcomes.isPresent()
                        ? written(keys.get(i), outcomes.get().get(i))
                        : Output.UNKNOWN);
          }
        });
  }

  /** Now and then of several shards, as if a restore had replaced the keyspace meanwhile. */
  private List<String> ofOneShard(Stream<String> some) {
    List<String> keys = some.toList();
    if (random.nextInt(10) == 0) {
      return keys;
    }
    ClusterState map = ConvergenceChecker.newestMap(all.nodes());
    Optional<ShardDescriptor> shard = LeaderlessClients.shardOf(map, keys.getFirst());
    return keys.stream().filter(key -> LeaderlessClients.shardOf(map, key).equals(shard)).toList();
  }

  private static boolean mayGroup(KeyValueStore store, List<String> keys) {
    return store.groupOf(LeaderlessClients.NAME, SimClient.bytes(keys.getFirst())).isPresent();
  }

  private void count(String what, List<? extends Outcome> outcomes, Class<?> success) {
    if (outcomes.stream().filter(success::isInstance).count() > 1) {
      all.context().totals().count(what);
    }
  }

  private Output scanned(byte[] key, ScanResult result) {
    if (!(result instanceof ScanResult.Page page)
        || page.more().filter(rest -> rest.contains(key)).isPresent()) {
      return Output.FAILED;
    }
    all.context().totals().count("leaderless keys scanned");
    return page.rows().stream()
        .filter(row -> Arrays.equals(row.key(), key))
        .findFirst()
        .<Output>map(
            row -> Output.found(new String(row.value(), StandardCharsets.UTF_8), row.version()))
        .orElse(Output.NOT_FOUND);
  }

  private long deadline(SimClock clock) {
    return clock.nanos() + SimClient.DEADLINE_NANOS + stallNanosMax;
  }

  private void writeToOne(SimNode node, String key, Input input) {
    send(
        node,
        key + " " + input.text() + " to one",
        store ->
            all.checkRising(
                node,
                () ->
                    store.writeToOne(
                        LeaderlessClients.NAME, command(key, input), deadline(node.clock()))),
        outcome -> {
          if (outcome.isEmpty() || outcome.get() instanceof Outcome.Unknown) {
            if (!(input instanceof Input.Put)) {
              all.singleReplicaHistory().mayBeDeleted(key);
            }
          } else if (!(outcome.get() instanceof Outcome.Refusal)) {
            all.singleReplicaHistory().written(key, outcome.get());
          }
        });
  }

  private void readOne(SimNode node, String key) {
    send(node, key + " get from one", new OwnReplicaRead(all.context(), node, key)::run, _ -> {});
  }

  private static Command.Write command(String key, Input input) {
    return input instanceof Input.Put(String value, Condition _)
        ? new Command.Put(
            SimClient.bytes(key),
            SimClient.bytes(value),
            dev.kvorum.kvnode.shard.machine.command.Condition.ALWAYS,
            Optional.empty())
        : new Command.Delete(
            SimClient.bytes(key),
            dev.kvorum.kvnode.shard.machine.command.Condition.ALWAYS,
            Optional.empty());
  }

  /** The end gets nothing if no answer comes. */
  private <T> void send(
      SimNode node, String what, Function<KeyValueStore, T> request, Consumer<Optional<T>> end) {
    boolean[] ended = new boolean[1];
    note(node, "asks " + what);
    Consumer<Optional<T>> once =
        outcome -> {
          if (!ended[0]) {
            ended[0] = true;
            note(node, "hears " + what + " " + outcome.map(LeaderlessClient::text).orElse("-"));
            end.accept(outcome);
            goOn();
          }
        };
    all.context()
        .events()
        .after(SimClient.TIMEOUT_NANOS + stallNanosMax, () -> once.accept(Optional.empty()));
    node.onDeath(() -> once.accept(Optional.empty()));
    node.serve(
        store -> {
          T outcome = request.apply(store);
          node.after(node.shortly(), () -> once.accept(Optional.of(outcome)));
        });
  }

  private void note(SimNode node, String words) {
    all.context()
        .trace()
        .note("leaderless", node.ordinal(), words.hashCode(), () -> "l" + number + " " + words);
  }

  /** The same in each run: an array's own text is not. */
  private static String text(Object outcome) {
    return outcome instanceof Outcome.Found found ? "Found " + found.version() : outcome.toString();
  }
}
