package dev.kvorum.kvnode.sim.checkers;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.RunTotals;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.clients.WriterClient;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * What became of the writes of {@link WriterClient}s: none is applied twice, none that failed as
 * not done is ever applied, and each counter ends at the sum of its adds.
 */
public final class WriterHistory {
  public static final String PREFIX = "count";

  /** By {@link #nameOf}, as a replica or a node has reported it. */
  private final Map<String, Outcome.OfWrite> applied = new HashMap<>();

  private final Set<String> notDone = new HashSet<>();

  /** By key. */
  private final Map<String, Long> acknowledged = new HashMap<>();

  private final Map<String, Long> unknown = new HashMap<>();
  private final RunTotals totals;

  WriterHistory(RunTotals totals) {
    this.totals = totals;
  }

  static boolean isOwnKey(byte[] key) {
    return text(key).startsWith(PREFIX);
  }

  /** A replica has applied an entry, or a node has answered. */
  public void ended(Command command, Outcome outcome) {
    switch (outcome) {
      case Outcome.GroupWritten(List<Outcome> outcomes) -> {
        for (int i = 0; i < outcomes.size(); i++) {
          ended(((WriteGroup) command).writes().get(i), outcomes.get(i));
        }
      }
      case Outcome.Superseded _ -> totals.count("late copies superseded");
      case Outcome.NotDone _, Outcome.Refusal _, Outcome.Unknown _ -> {}
      default -> {
        String name = nameOf(command);
        SimFailure.check(
            !notDone.contains(name), "a write that is not done is never applied", name);
        Outcome first = applied.computeIfAbsent(name, _ -> (Outcome.OfWrite) outcome);
        SimFailure.check(first.equals(outcome), "a write is applied once", name, first, outcome);
        if (command instanceof Command.Add add && add.ttlIfNone()) {
          checkWindow(add, outcome);
        }
      }
    }
  }

  /** The keys of these adds are never 0, so a 0 stands for a missing key. */
  private void checkWindow(Command.Add add, Outcome outcome) {
    OptionalLong left =
        switch (outcome) {
          case Outcome.Added added -> added.ttlMillis();
          case Outcome.OutOfRange refused when refused.current() != 0 -> refused.ttlMillis();
          default -> add.ttlMillis();
        };
    SimFailure.check(
        left.orElse(0) > 0 && left.getAsLong() <= add.ttlMillis().orElseThrow(),
        "the window of a rate limit ends",
        outcome);
  }

  /** A client's call has returned a result. */
  public void acknowledged(Command command, Outcome.OfWrite outcome) {
    if (outcome instanceof Outcome.Added || outcome instanceof Outcome.Committed) {
      count(command, acknowledged);
    }
  }

  public void unknown(Command command) {
    count(command, unknown);
  }

  /** All attempts so far were refused. */
  public void refused(Command command) {
    String name = nameOf(command);
    SimFailure.check(!applied.containsKey(name), "a refused write was not applied", name);
  }

  public void notDone(Command command) {
    refused(command);
    notDone.add(nameOf(command));
  }

  /** At the end of a run. */
  void checkCounter(String key, long value) {
    long least = acknowledged.getOrDefault(key, 0L);
    long most = least + unknown.getOrDefault(key, 0L);
    SimFailure.check(
        least <= value && value <= most, "a counter has its adds", key, value, least, most);
  }

  private static void count(Command command, Map<String, Long> sums) {
    List<?> writes = command instanceof Transaction batch ? batch.operations() : List.of(command);
    for (Object write : writes) {
      if (write instanceof Command.Add add) {
        sums.merge(text(add.key()), add.by(), Long::sum);
      }
    }
  }

  /** Each add has an upper bound of its own, and each put a value. */
  private static String nameOf(Command command) {
    return switch (command) {
      case Command.Add add -> text(add.key()) + " " + (Long.MAX_VALUE - add.max());
      case Command.Put put -> text(put.key()) + " " + text(put.value());
      case Transaction batch -> nameOf((Command) batch.operations().getFirst());
      default -> throw new IllegalArgumentException("no writer sends " + command);
    };
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
