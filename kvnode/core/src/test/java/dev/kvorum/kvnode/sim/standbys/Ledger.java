package dev.kvorum.kvnode.sim.standbys;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.TransactionHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The writes of some clients, in both clusters. Each write adds 1 to its client's counter, and may
 * change that client's other keys and move an amount between shared accounts. So the counters tell
 * which writes a state has, and with that what all other keys must be.
 */
final class Ledger {
  static final int CLIENTS = 3;
  private static final int OWN_KEYS = 6;

  /** The checkers of a single cluster leave such keys alone. */
  private static final String PREFIX = TransactionHistory.PREFIX + "-";

  private static final List<String> ACCOUNTS =
      IntStream.range(0, 4).mapToObj(number -> PREFIX + "account" + number).toList();
  private static final List<Long> TTL_SECONDS = List.of(2L, 20L, 900L, 3 * 86_400L);

  /** A shard's time stands still in each election. */
  private static final long OVERDUE_NANOS_MAX = 180 * SECOND;

  /** Times are rounded to milliseconds, each time that they travel. */
  private static final long ROUNDING_NANOS = 10 * MILLI;

  private static final long NEVER = Long.MAX_VALUE / 2;

  static final List<String> KEYS =
      Stream.concat(
              ACCOUNTS.stream(),
              IntStream.range(0, CLIENTS)
                  .boxed()
                  .flatMap(
                      client ->
                          Stream.concat(
                              Stream.of(counter(client)),
                              IntStream.range(0, OWN_KEYS)
                                  .mapToObj(number -> ownKey(client, number)))))
          .toList();

  private final SimContext context;
  private final List<List<Write>> writes =
      Stream.<List<Write>>generate(ArrayList::new).limit(CLIENTS).toList();

  /** Also of writes that a forced promotion has lost. */
  private final Map<String, Long> highestVersions = new HashMap<>();

  private long numbers;

  /**
   * @param outcomes one for each operation; none before the answer
   */
  private record Write(List<Command.Write> operations, Span time, List<Outcome> outcomes) {}

  /**
   * @param version 0 if it is unknown
   * @param end when it expires
   */
  private record Expected(String value, long version, Span end) {}

  Ledger(SimContext context) {
    this.context = context;
  }

  static String counter(int client) {
    return PREFIX + "counter" + client;
  }

  private static String ownKey(int client, int number) {
    return PREFIX + "own" + client + "-" + number;
  }

  /** Draws the operations of a client's next write, which it sends now. */
  List<Command.Write> begin(int client, SplittableRandom random) {
    List<Command.Write> operations = new ArrayList<>();
    numbers++;
    operations.add(add(counter(client), 1));
    if (random.nextInt(3) > 0) {
      operations.add(change(client, ownKey(client, random.nextInt(OWN_KEYS)), random));
    }
    if (random.nextInt(3) == 0) {
      int from = random.nextInt(ACCOUNTS.size());
      long amount = random.nextLong(1, 1_000);
      operations.add(add(ACCOUNTS.get(from), -amount));
      operations.add(add(ACCOUNTS.get((from + 1) % ACCOUNTS.size()), amount));
    }
    writes.get(client).add(new Write(operations, new Span(context.now(), NEVER), List.of()));
    return operations;
  }

  /** The checker of transactions knows a write by the upper bound of its adds. */
  private Command.Add add(String key, long by) {
    return ScriptedLog.add(key, by, Long.MIN_VALUE, Long.MAX_VALUE - numbers, OptionalLong.empty());
  }

  private Command.Write change(int client, String key, SplittableRandom random) {
    long ttlMillis = 1_000 * TTL_SECONDS.get(random.nextInt(TTL_SECONDS.size()));
    Map<String, Expected> now = new HashMap<>();
    writes.get(client).forEach(write -> apply(write, now));
    boolean lasts =
        now.containsKey(key) && now.get(key).end().from() > context.now() + 600 * SECOND;
    return switch (random.nextInt(5)) {
      case 0 -> ScriptedLog.delete(key);
      case 1 -> ScriptedLog.put(key, "value " + numbers);
      case 2 ->
          lasts
              ? new Command.Touch(bytes(key), ttlMillis, Condition.ALWAYS, Optional.empty())
              : ScriptedLog.delete(key);
      default -> ScriptedLog.put(key, "value " + numbers, ttlMillis);
    };
  }

  /** The client's last write is acknowledged. */
  void end(int client, List<Outcome> outcomes) {
    List<Write> own = writes.get(client);
    SimFailure.check(
        outcomes.getFirst() instanceof Outcome.Added added && added.value() == own.size(),
        "each write counts once",
        client,
        own.size(),
        outcomes);
    Write write = own.removeLast();
    own.add(new Write(write.operations(), new Span(write.time().from(), context.now()), outcomes));
    long version = versionOf(outcomes.getFirst());
    Long before = highestVersions.put(counter(client), version);
    SimFailure.check(
        before == null || before < version,
        "a new ETag is higher than all before it",
        client,
        before,
        version);
    context.totals().count("writes acknowledged");
  }

  boolean hasOpenWrite() {
    return writes.stream().anyMatch(own -> !own.isEmpty() && own.getLast().time().to() == NEVER);
  }

  long acknowledged() {
    return writes.stream()
        .flatMap(List::stream)
        .filter(write -> write.time().to() != NEVER)
        .count();
  }

  /**
   * Checks that all keys are as they were at one moment, with whole transactions.
   *
   * @param found in the order of {@link #KEYS}
   * @param read when the keys were read, which decides on their expiry
   */
  void check(List<Outcome> found, Span moment, Span read) {
    Map<String, Expected> expected = new HashMap<>();
    Span left = moment;
    for (int client = 0; client < CLIENTS; client++) {
      int count = countIn(found.get(KEYS.indexOf(counter(client))));
      left = narrow(left, client, count);
      writes.get(client).subList(0, count).forEach(write -> apply(write, expected));
    }
    for (int i = 0; i < KEYS.size(); i++) {
      checkKey(KEYS.get(i), Optional.ofNullable(expected.get(KEYS.get(i))), found.get(i), read);
    }
    context.totals().count("states checked");
  }

  void checkCounter(int client, Outcome found, Span moment) {
    narrow(moment, client, countIn(found));
  }

  /** The part of a time in which a client's counter can have had this value. */
  private Span narrow(Span time, int client, int count) {
    List<Write> own = writes.get(client);
    SimFailure.check(count <= own.size(), "each write counts once", client, own.size(), count);
    long from = count == 0 ? time.from() : Math.max(time.from(), own.get(count - 1).time().from());
    long to = count == own.size() ? time.to() : Math.min(time.to(), own.get(count).time().to());
    SimFailure.check(
        from <= to,
        "a state has the writes that were acknowledged before its moment, and no later ones",
        client,
        count,
        own.size(),
        time);
    return new Span(from, to);
  }

  private static void checkKey(
      String key, Optional<Expected> expected, Outcome outcome, Span read) {
    if (!(outcome instanceof Outcome.Found found)) {
      SimFailure.check(
          expected.isEmpty() || expected.get().end().from() <= read.to() + ROUNDING_NANOS,
          "no key is missing before its end",
          key,
          expected,
          read);
      return;
    }
    String value = new String(found.value(), UTF_8);
    SimFailure.check(
        expected.filter(each -> each.value().equals(value)).isPresent(),
        "a state has whole transactions",
        key,
        value,
        expected);
    Expected wanted = expected.orElseThrow();
    SimFailure.check(
        wanted.version() == 0 || wanted.version() == found.version(),
        "a value keeps its ETag",
        key,
        found.version(),
        wanted);
    SimFailure.check(
        found.ttlMillis().isEmpty() == (wanted.end().from() == NEVER),
        "a key keeps its TTL",
        key,
        found.ttlMillis(),
        wanted);
    found
        .ttlMillis()
        .ifPresent(
            left -> {
              SimFailure.check(
                  read.to() + left * MILLI + ROUNDING_NANOS >= wanted.end().from(),
                  "no key ends early",
                  key,
                  left,
                  wanted,
                  read);
              SimFailure.check(
                  read.from() + left * MILLI <= wanted.end().to() + OVERDUE_NANOS_MAX,
                  "no key outlives its TTL",
                  key,
                  left,
                  wanted,
                  read);
            });
  }

  /** A forced promotion has kept the writes of this state, and lost all later ones. */
  void goBackTo(List<Outcome> found, Span moment) {
    for (int client = 0; client < CLIENTS; client++) {
      List<Write> own = writes.get(client);
      List<Write> lost = own.subList(countIn(found.get(KEYS.indexOf(counter(client)))), own.size());
      context.totals().add("writes lost by forced promotions", lost.size());
      lost.clear();
      own.replaceAll(
          write ->
              new Write(
                  write.operations(),
                  new Span(write.time().from(), Math.min(write.time().to(), moment.to())),
                  write.outcomes()));
    }
  }

  private static void apply(Write write, Map<String, Expected> keys) {
    for (int i = 0; i < write.operations().size(); i++) {
      Command.Write operation = write.operations().get(i);
      String key = new String(operation.key(), UTF_8);
      long version =
          write.outcomes().isEmpty() || ACCOUNTS.contains(key)
              ? 0
              : versionOf(write.outcomes().get(i));
      keys.compute(
          key,
          (_, before) ->
              switch (operation) {
                case Command.Put put ->
                    new Expected(
                        new String(put.value(), UTF_8), version, endOf(write, put.ttlMillis()));
                case Command.Add add ->
                    new Expected(
                        Long.toString(
                            add.by() + (before == null ? 0 : Long.parseLong(before.value()))),
                        version,
                        endOf(write, OptionalLong.empty()));
                case Command.Touch touch ->
                    new Expected(
                        before.value(),
                        before.version(),
                        endOf(write, OptionalLong.of(touch.ttlMillis())));
                case Command.Delete _ -> null;
              });
    }
  }

  private static Span endOf(Write write, OptionalLong ttlMillis) {
    return ttlMillis.isEmpty()
        ? new Span(NEVER, NEVER)
        : new Span(
            write.time().from() + ttlMillis.getAsLong() * MILLI,
            write.time().to() + ttlMillis.getAsLong() * MILLI);
  }

  private static long versionOf(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Created(long version) -> version;
      case Outcome.Replaced(long version) -> version;
      case Outcome.Added added -> added.version();
      default -> 0;
    };
  }

  private static int countIn(Outcome counter) {
    return counter instanceof Outcome.Found found
        ? Integer.parseInt(new String(found.value(), UTF_8))
        : 0;
  }
}
