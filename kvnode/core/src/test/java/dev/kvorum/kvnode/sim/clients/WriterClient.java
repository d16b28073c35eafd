package dev.kvorum.kvnode.sim.clients;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriterId;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.checkers.WriterHistory;
import dev.kvorum.kvnode.sim.world.EventQueue;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * An application with the Java client: it adds to counters as one writer, by single calls, bulk
 * batches and atomic batches. Where there is a leaderless keyspace, it puts keys there, too.
 */
public final class WriterClient {
  /** The two of an atomic batch share a partition. */
  public static final List<String> COUNTERS =
      Stream.of("0", "1", "2", "3", "4", "5", "{a}0", "{a}1")
          .map(name -> WriterHistory.PREFIX + name)
          .toList();

  /** A rate limit: it is made with a short life, which no add may prolong. */
  private static final String WINDOW = WriterHistory.PREFIX + "-window";

  /** A rate limit that some adds make without a TTL, and others give one. */
  private static final String LIMIT = WriterHistory.PREFIX + "-limit";

  private static final long WINDOW_MILLIS = 1_000;
  private static final long HOUR_MILLIS = 3_600_000;

  private final SimContext context;
  private final List<SimNode> nodes;
  private final SplittableRandom random;
  private WriterId writer;
  private long sequence;
  private boolean stopped;
  private boolean isCalling;

  public WriterClient(
      int number, SimContext context, List<SimNode> nodes, SplittableRandom random) {
    this.context = context;
    this.nodes = nodes;
    this.random = random;
    writer = new WriterId(random.nextLong(), number);
  }

  /** Goes on after {@link #stop}, and leaves its former writer idle, as a pool of writers does. */
  public void beginAsNewWriter() {
    writer = new WriterId(random.nextLong(), writer.low());
    stopped = false;
    if (!isCalling) {
      begin();
    }
  }

  public void begin() {
    isCalling = true;
    context.events().after(random.nextLong(30 * EventQueue.MILLI), this::call);
  }

  public void stop() {
    stopped = true;
  }

  private void call() {
    if (stopped) {
      isCalling = false;
      return;
    }
    var request = new WriterRequest(writer, ++sequence);
    boolean isLeaderless = context.scenario().has(Feature.LEADERLESS) && random.nextInt(4) == 0;
    String keyspace = isLeaderless ? LeaderlessClients.NAME : ClusterState.DEFAULT_KEYSPACE;
    List<Command> lines = isLeaderless ? List.of(put()) : adds();
    new WriterCall(context, nodes, random, keyspace, request, lines).begin(this::begin);
  }

  private List<Command> adds() {
    return switch (random.nextInt(8)) {
      case 0 -> List.of(sequence % 2 == 0 ? window() : limit());
      case 1 ->
          List.of(
              new Transaction(
                  List.of(add(COUNTERS.get(6)), add(COUNTERS.get(7))), Optional.empty()));
      case 2, 3, 4 -> List.of(add(COUNTERS.get(random.nextInt(COUNTERS.size()))));
      default -> COUNTERS.stream().<Command>map(this::add).toList();
    };
  }

  private Command.Add add(String key) {
    return add(key, OptionalLong.empty(), Condition.ALWAYS);
  }

  private Command.Add window() {
    return random.nextBoolean()
        ? add(WINDOW, OptionalLong.of(WINDOW_MILLIS), new Condition.Absent())
        : add(WINDOW, OptionalLong.of(HOUR_MILLIS), new Condition.Present());
  }

  /** Of those with a TTL, half are out of range. */
  private Command.Add limit() {
    if (random.nextBoolean()) {
      return add(LIMIT);
    }
    long max = Long.MAX_VALUE - callNumber();
    return new Command.Add(
        SimClient.bytes(LIMIT),
        1,
        random.nextBoolean() ? max : Long.MIN_VALUE,
        max,
        OptionalLong.of(WINDOW_MILLIS),
        true,
        Condition.ALWAYS,
        Optional.empty());
  }

  private Command.Add add(String key, OptionalLong ttlMillis, Condition condition) {
    return new Command.Add(
        SimClient.bytes(key),
        random.nextInt(1, 10),
        Long.MIN_VALUE,
        Long.MAX_VALUE - callNumber(),
        ttlMillis,
        false,
        condition,
        Optional.empty());
  }

  private Command.Put put() {
    return new Command.Put(
        SimClient.bytes(COUNTERS.getFirst()),
        SimClient.bytes("call " + callNumber()),
        Condition.ALWAYS,
        Optional.empty());
  }

  /** Unique among all clients. */
  private long callNumber() {
    return sequence * 100 + writer.low();
  }
}
