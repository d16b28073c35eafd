package dev.kvorum.kvnode.sim.checkers;

import dev.kvorum.chaos.checker.SerializabilityChecker;
import dev.kvorum.chaos.history.TransactionCall;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import dev.kvorum.kvnode.sim.RunTotals;
import dev.kvorum.kvnode.sim.SimFailure;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** What the clients of transactions across shards have seen, and its invariants. */
public final class TransactionHistory {
  public static final String PREFIX = "txn";

  /** Keys that are only replaced on a condition. */
  public static final List<String> REGISTERS = keys(PREFIX, 8);

  /** Keys that are put now and then, so that a watch can't make up for a change that it misses. */
  public static final List<String> NOTES = keys(PREFIX + "-note", 24);

  /** Their sum is 0. */
  public static final List<String> ACCOUNTS = keys(WriterHistory.PREFIX + "-bank", 6);

  /** A key as a client has seen it. */
  public record Seen(String value, long etag) {
    public static final Seen MISSING = new Seen(TransactionCall.MISSING, 0);

    public static Seen of(byte[] value, long etag) {
      return new Seen(new String(value, StandardCharsets.UTF_8), etag);
    }
  }

  private final List<TransactionCall> calls = new ArrayList<>();
  private final Map<String, Seen> newest = new HashMap<>();

  /** By key and value. */
  private final Map<String, Long> etags = new HashMap<>();

  private final Map<AttemptId, Long> highestPrepared = new HashMap<>();
  private final Set<String> prepares = new HashSet<>();
  private final Map<AttemptId, TransactionStep.Decide> heldUp = new HashMap<>();

  /** By the upper bound that names a transfer. */
  private final Map<Long, AttemptId> committedBy = new HashMap<>();

  private final RunTotals totals;
  private BiConsumer<Long, TransactionStep> stepListener = (_, _) -> {};

  TransactionHistory(RunTotals totals) {
    this.totals = totals;
  }

  private static List<String> keys(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(number -> prefix + number).toList();
  }

  public static boolean isOwnKey(byte[] key) {
    return new String(key, StandardCharsets.UTF_8).startsWith(PREFIX);
  }

  /** The newest state of a key that any client knows. */
  public Seen newest(String key) {
    return newest.getOrDefault(key, Seen.MISSING);
  }

  public void saw(String key, Seen seen) {
    long first = etags.computeIfAbsent(key + "=" + seen.value(), _ -> seen.etag());
    SimFailure.check(first == seen.etag(), "a value keeps its ETag", key, seen, first);
    if (seen.etag() > newest(key).etag()) {
      newest.put(key, seen);
    }
  }

  public void add(TransactionCall call) {
    calls.add(call);
    totals.count("transactions: " + call.end());
  }

  /** Some keys were read as of one moment between two times. */
  public void read(String by, long beganAt, long endedAt, Map<String, Seen> found) {
    found.forEach(this::saw);
    Map<String, String> values = new HashMap<>();
    found.forEach((key, seen) -> values.put(key, seen.value()));
    add(new TransactionCall(by, beganAt, endedAt, TransactionCall.End.COMMITTED, values, Map.of()));
  }

  /** A cut or a snapshot of the whole keyspace has these keys. */
  public void readAll(String by, long beganAt, long endedAt, Map<String, Seen> all) {
    Map<String, Seen> registers = new HashMap<>();
    REGISTERS.forEach(key -> registers.put(key, all.getOrDefault(key, Seen.MISSING)));
    read(by, beganAt, endedAt, registers);
    checkSum(by, all);
  }

  public void checkSum(String by, Map<String, Seen> found) {
    List<Long> balances =
        ACCOUNTS.stream()
            .map(key -> found.getOrDefault(key, Seen.MISSING))
            .map(seen -> seen.etag() == 0 ? 0 : Long.parseLong(seen.value()))
            .toList();
    SimFailure.check(
        balances.stream().mapToLong(Long::longValue).sum() == 0,
        "each transfer is seen whole",
        by,
        balances);
    totals.count("sums checked");
  }

  /** Gets the shard and each step that was carried out there. */
  public void onStep(BiConsumer<Long, TransactionStep> listener) {
    stepListener = listener;
  }

  /** The network holds a copy of a decision, whose sender gets no answer. */
  public void holdsUp(TransactionStep.Decide decide) {
    heldUp.put(decide.attempt(), decide);
  }

  public Optional<TransactionStep.Decide> takeHeldUp(AttemptId attempt) {
    return Optional.ofNullable(heldUp.remove(attempt));
  }

  /** A replica has applied a step as the first of its shard. */
  void applied(long shard, TransactionStep step, Outcome.OfWrite outcome) {
    totals.count(
        "steps: %s %s"
            .formatted(step.getClass().getSimpleName(), outcome.getClass().getSimpleName()));
    if (step instanceof TransactionStep.Prepare prepare && outcome instanceof Outcome.Prepared) {
      checkOrder(prepare);
    }
    if (step instanceof TransactionStep.Decide decide
        && decide.operations().getFirst() instanceof Command.Add transfer
        && outcome instanceof Outcome.Decided decided
        && !decided.tickets().equals(Tickets.NONE)) {
      AttemptId first = committedBy.computeIfAbsent(transfer.max(), _ -> decide.attempt());
      SimFailure.check(
          first.equals(decide.attempt()), "a transfer is committed once", first, decide.attempt());
    }
    if (outcome instanceof Outcome.OfStep && !(outcome instanceof Outcome.PartlyOwned)) {
      stepListener.accept(shard, step);
    }
  }

  /**
   * Timeouts end a deadlock, so no client would notice one (safety rule T9). This checks the
   * attempts that wait by hash. It reads the field of the id, because a bug in a method of the
   * production code must not change what is checked.
   */
  private void checkOrder(TransactionStep.Prepare prepare) {
    long hash = Integer.toUnsignedLong(prepare.hash());
    long highest = highestPrepared.merge(prepare.attempt(), hash, Math::max);
    SimFailure.check(
        !prepares.add(prepare.attempt() + " " + hash)
            || prepare.attempt().serialParts() == AttemptId.BY_AGE
            || hash == highest,
        "an attempt waits only above its locks",
        prepare.attempt());
  }

  void check() {
    SerializabilityChecker.check(calls)
        .ifPresent(
            violation -> {
              throw new SimFailure("not serializable: " + violation);
            });
  }
}
