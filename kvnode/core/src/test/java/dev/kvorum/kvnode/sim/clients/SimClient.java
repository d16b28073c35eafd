package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.chaos.history.Input;
import dev.kvorum.chaos.history.Recorder;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.checkers.ScanChecker;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A client that sends one request at a time. A request without an answer has an unknown outcome;
 * only writes with an idempotency key are repeated.
 */
public final class SimClient {

  /** How long the client waits for an answer; nodes get the shorter {@link #DEADLINE_NANOS}. */
  static final long TIMEOUT_NANOS = 2_500 * MILLI;

  static final long DEADLINE_NANOS = 1_500 * MILLI;

  /** So many writes that most late repeats come after the next snapshot. */
  private static final int REMEMBERED_MAX = 16;

  private static final int SCANS_ONE_IN = 30;
  private static final int GROUP_MAX = 5;

  /** A few values, so that some groups of reads are cut short. */
  private static final int GROUP_BYTES_MAX = 30;

  /** So few rows that most scans have several pages. */
  private static final int PAGE_ROWS_MAX = 5;

  private static final int PAGE_BYTES_MAX = 200;

  private static final long ONLY_READS_NANOS = 2_000 * MILLI;

  private final int number;
  private final SimContext context;
  private final List<SimNode> nodes;
  private final Recorder recorder;
  private final SplittableRandom random;
  private final Map<String, Long> versions = new HashMap<>();
  private final Deque<ClientWrite> answered = new ArrayDeque<>();
  private final IdlePeriods idlePeriods;
  private int asked;
  private boolean stopped;

  public SimClient(
      int number,
      SimContext context,
      List<SimNode> nodes,
      Recorder recorder,
      SplittableRandom random) {
    this.number = number;
    this.context = context;
    this.nodes = nodes;
    this.recorder = recorder;
    this.random = random;
    idlePeriods = new IdlePeriods(context.scenario());
  }

  public void begin() {
    context.events().after(random.nextLong(500 * MILLI), this::ask);
  }

  /** Sends no more requests. */
  public void stop() {
    stopped = true;
  }

  /** Sends only one write, with an idempotency key. Its repeats go to any node. */
  public void writeOnceAt(SimNode node) {
    stop();
    Input put = Input.put("c" + number, dev.kvorum.chaos.history.Condition.NONE);
    new ClientWrite(this, someKey(), put, Condition.ALWAYS, Optional.of("i" + number)).begin(node);
  }

  /** Sends only one read, mostly one that relies on the node's clock. */
  public void readOnceAt(SimNode node) {
    stop();
    new ClientRead(this, someKey(), consistency(random.nextInt(65, 100)), node).begin();
  }

  private void ask() {
    if (stopped) {
      return;
    }
    if (!onlyReads() && !answered.isEmpty() && random.nextInt(20) == 0) {
      answered.removeFirst().repeatLate();
      return;
    }
    asked++;
    String key = someKey();
    Optional<SimNode> node = pick();
    if (node.isEmpty()) {
      done();
      return;
    }
    if (random.nextInt(SCANS_ONE_IN) == 0) {
      scan();
      return;
    }
    int dice = onlyReads() ? random.nextInt(45, 100) : random.nextInt(100);
    if (dice < 45 && context.scenario().has(Feature.LOCKS) && random.nextInt(4) == 0) {
      ClientWrite.beginTogether(this, someWrites(), node.get());
    } else if (dice < 45) {
      write(key, node.get());
    } else if (dice < 70 && random.nextInt(4) == 0) {
      List<String> keys =
          Stream.generate(this::someKey).limit(random.nextInt(2, GROUP_MAX)).toList();
      ClientRead.beginTogether(this, keys, random.nextInt(GROUP_BYTES_MAX), node.get());
    } else {
      new ClientRead(this, key, consistency(dice), node.get()).begin();
    }
  }

  /**
   * No client writes for a third of the time. Otherwise a follower that loses its leader lacks
   * entries at once, gets no votes, and never endangers a lease.
   */
  private boolean onlyReads() {
    return context.now() / ONLY_READS_NANOS % 3 == 2;
  }

  private Consistency consistency(int dice) {
    if (dice < 70) {
      return Consistency.LINEARIZABLE;
    }
    if (dice < 88) {
      return new Consistency.Lease();
    }
    return new Consistency.Stale(
        random.nextBoolean()
            ? Optional.empty()
            : Optional.of(Duration.ofMillis(random.nextLong(500))));
  }

  private void write(String key, SimNode node) {
    Condition condition =
        switch (random.nextInt(5)) {
          case 0 -> new Condition.Absent();
          case 1 -> new Condition.VersionIs(versions.getOrDefault(key, 1L));
          default -> Condition.ALWAYS;
        };
    Input input =
        random.nextInt(5) == 0
            ? Input.delete(asHistory(condition))
            : Input.put("c" + number + "-" + asked, asHistory(condition));
    Optional<String> name =
        random.nextInt(4) == 0 ? Optional.of("i" + number + "-" + asked) : Optional.empty();
    new ClientWrite(this, key, input, condition, name).begin(node);
  }

  private Map<String, Input> someWrites() {
    Map<String, Input> writes = new LinkedHashMap<>();
    for (int left = random.nextInt(1, GROUP_MAX); left >= 0; left--) {
      writes.put(
          someKey(),
          random.nextInt(4) == 0
              ? Input.delete(dev.kvorum.chaos.history.Condition.NONE)
              : Input.put("c" + number + "-" + asked, dev.kvorum.chaos.history.Condition.NONE));
    }
    return writes;
  }

  /** Scans all keys or a range of them, in either direction. */
  private void scan() {
    KeyRange range =
        random.nextInt(3) == 0 ? new KeyRange(bytes(someKey()), bytes(someKey())) : KeyRange.ALL;
    Direction direction = random.nextBoolean() ? Direction.FORWARD : Direction.REVERSE;
    List<String> keys =
        IntStream.range(0, context.scenario().keys())
            .mapToObj(SimClient::key)
            .filter(key -> range.contains(bytes(key)))
            .toList();
    new ClientScan(this, new ScanChecker(context.history().keys(), keys, direction))
        .begin(
            new ScanRequest(
                range,
                direction,
                random.nextBoolean() ? Consistency.LINEARIZABLE : new Consistency.Lease(),
                random.nextInt(1, PAGE_ROWS_MAX),
                random.nextInt(1, PAGE_BYTES_MAX)));
  }

  private String someKey() {
    return key(random.nextInt(context.scenario().keys()));
  }

  public static String key(int number) {
    return "k" + number;
  }

  private static dev.kvorum.chaos.history.Condition asHistory(Condition condition) {
    return switch (condition) {
      case Condition.Always _ -> dev.kvorum.chaos.history.Condition.NONE;
      case Condition.Absent _ -> dev.kvorum.chaos.history.Condition.IF_ABSENT;
      case Condition.VersionIs is -> dev.kvorum.chaos.history.Condition.ifVersion(is.version());
      case Condition.Present _, Condition.Untouched _ ->
          throw new IllegalArgumentException("histories don't know it");
    };
  }

  /** A request has ended, with or without an answer. */
  void done() {
    long pause = idlePeriods.endNanos(context.now()) - context.now();
    context.events().after(pause + random.nextLong(20 * MILLI), this::ask);
  }

  Recorder.Call record(String key, Input input) {
    return recorder.invoke(number, key, input);
  }

  SimContext context() {
    return context;
  }

  SplittableRandom random() {
    return random;
  }

  void sawVersion(String key, long version) {
    versions.put(key, version);
  }

  void count(String what) {
    context.totals().count(what);
  }

  void note(String words) {
    context.trace().note("client", number, words.hashCode(), () -> "c" + number + " " + words);
  }

  /** Any running member: each finds the replica that can serve a request. */
  Optional<SimNode> pick() {
    List<SimNode> running = SimNode.thoseUp(nodes);
    return running.isEmpty()
        ? Optional.empty()
        : Optional.of(running.get(random.nextInt(running.size())));
  }

  /** Keeps an answered write for a late repeat; the oldest is repeated first. */
  void remember(ClientWrite write) {
    answered.addLast(write);
    if (answered.size() > REMEMBERED_MAX) {
      answered.removeFirst();
    }
  }

  /** Equal for two keys that are in the same shard for every possible number of shards. */
  List<Long> possibleShards(String key) {
    long hash = Integer.toUnsignedLong(PartitionKey.hash(bytes(key)));
    return LongStream.rangeClosed(1, SimAdministrator.SHARDS_MAX)
        .map(shards -> hash * shards >>> Integer.SIZE)
        .boxed()
        .toList();
  }

  public static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
