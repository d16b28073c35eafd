package dev.kvorum.kvnode.shard.machine;

import static dev.kvorum.kvnode.Utf8.bytes;
import static dev.kvorum.kvnode.Utf8.text;

import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.LogCommand;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** The simplest model of {@link KeyValueMachine}: one entry at a time, on maps. */
final class StateMachineModel {

  private record Value(String text, long version, long deadlineMillis) {}

  private record Remembered(long stampMillis, byte[] request, Outcome.OfWrite outcome) {}

  private final Map<String, Value> values = new HashMap<>();
  private final Map<String, Remembered> names = new HashMap<>();
  private long version;
  private long stampMillis;

  Map<String, String> values() {
    Map<String, String> shown = new HashMap<>();
    values.forEach((key, value) -> shown.put(key, value.text() + "@" + value.version()));
    return shown;
  }

  Outcome.OfWrite apply(Entry entry) {
    if (LogCommand.of(entry) instanceof LogCommand.Expire) {
      return expire(entry);
    }
    Command command = CommandCodec.decode(entry.data());
    stampMillis = Math.max(stampMillis, CommandCodec.stampOf(entry.data()));
    if (command.requestId().isEmpty()) {
      return apply(command);
    }
    names.values().removeIf(known -> stampMillis - known.stampMillis() >= 10 * 60 * 1000);
    String name = text(((IdempotencyKey) command.requestId().get()).bytes());
    byte[] request = entry.data().clone();
    CommandCodec.stamp(request, 0);
    Remembered known = names.get(name);
    if (known != null) {
      return Arrays.equals(known.request(), request)
          ? repeat(command, known.outcome())
          : new Outcome.IdempotencyKeyReused();
    }
    Outcome.OfWrite outcome = apply(command);
    names.put(name, new Remembered(stampMillis, request, outcome));
    return outcome;
  }

  /** The first outcome, but a transaction's reads return the current values. */
  private Outcome.OfWrite repeat(Command command, Outcome.OfWrite first) {
    if (!(command instanceof Transaction transaction)) {
      return first;
    }
    List<Outcome> outcomes = new ArrayList<>(((Outcome.OfTransaction) first).operations());
    for (int i = 0; i < outcomes.size(); i++) {
      if (transaction.operations().get(i) instanceof Transaction.Get get) {
        outcomes.set(i, read(get));
      }
    }
    return ((Outcome.OfTransaction) first).with(outcomes);
  }

  private Outcome.OfWrite expire(Entry entry) {
    stampMillis = Math.max(stampMillis, CommandCodec.stampOf(entry.data()));
    int before = values.size();
    values.values().removeIf(value -> value.deadlineMillis() <= stampMillis);
    version += before - values.size();
    return new Outcome.Replaced(version);
  }

  /**
   * @param current version of the key, if it exists
   */
  static boolean holds(Condition condition, OptionalLong current) {
    return switch (condition) {
      case Condition.Always _ -> true;
      case Condition.Untouched _ -> throw new IllegalArgumentException("the model doesn't know it");
      case Condition.VersionIs is -> current.equals(OptionalLong.of(is.version()));
      case Condition.Present _ -> current.isPresent();
      case Condition.Absent _ -> current.isEmpty();
    };
  }

  private Outcome.OfWrite apply(Command command) {
    return switch (command) {
      case Command.Write write -> applyWrite(write);
      case Transaction transaction -> applyTransaction(transaction);
      case WriteGroup group ->
          new Outcome.GroupWritten(group.writes().stream().<Outcome>map(this::applyWrite).toList());
    };
  }

  private Outcome.OfWrite applyTransaction(Transaction transaction) {
    List<Transaction.Op> operations = transaction.operations();
    for (int i = 0; i < operations.size(); i++) {
      Value now = live(text(operations.get(i).key()));
      OptionalLong current = now == null ? OptionalLong.empty() : OptionalLong.of(now.version());
      boolean allowed =
          switch (operations.get(i)) {
            case Transaction.Get _ -> true;
            case Transaction.Check check -> holds(check.condition(), current);
            case Command.Touch touch -> now != null && holds(touch.condition(), current);
            case Command.Write write -> holds(write.condition(), current);
          };
      if (!allowed) {
        return new Outcome.NotCommitted(
            notDone(transaction, i, new Outcome.PreconditionFailed(current)));
      }
      if (operations.get(i) instanceof Command.Add add && failure(add) != null) {
        return new Outcome.NotCommitted(notDone(transaction, i, failure(add)));
      }
    }
    List<Outcome> outcomes = new ArrayList<>(operations.stream().map(this::read).toList());
    for (int i = 0; i < operations.size(); i++) {
      if (operations.get(i) instanceof Command.Write write) {
        outcomes.set(i, applyWrite(write));
      }
    }
    return new Outcome.Committed(outcomes);
  }

  private List<Outcome> notDone(Transaction transaction, int failed, Outcome why) {
    List<Outcome> outcomes = new ArrayList<>();
    for (Transaction.Op operation : transaction.operations()) {
      outcomes.add(
          outcomes.size() == failed
              ? why
              : operation instanceof Transaction.Get ? read(operation) : new Outcome.NotDone());
    }
    return outcomes;
  }

  private Outcome read(Transaction.Op operation) {
    return switch (operation) {
      case Command.Write _ -> new Outcome.NotDone();
      case Transaction.Get get -> {
        Value now = live(text(get.key()));
        yield now == null
            ? new Outcome.Missing(OptionalLong.empty())
            : new Outcome.Found(bytes(now.text()), now.version(), OptionalLong.empty());
      }
      case Transaction.Check check -> {
        Value now = live(text(check.key()));
        OptionalLong current = now == null ? OptionalLong.empty() : OptionalLong.of(now.version());
        yield new Outcome.ConditionHeld(current);
      }
    };
  }

  private Value live(String key) {
    Value stored = values.get(key);
    return stored == null || stored.deadlineMillis() <= stampMillis ? null : stored;
  }

  private Outcome.OfWrite applyWrite(Command.Write command) {
    String key = text(command.key());
    Value now = live(key);
    OptionalLong current = now == null ? OptionalLong.empty() : OptionalLong.of(now.version());
    if (!holds(command.condition(), current)) {
      return new Outcome.PreconditionFailed(current);
    }
    return switch (command) {
      case Command.Put put -> {
        values.put(
            key, new Value(text(put.value()), ++version, deadline(put.ttlMillis().orElse(0))));
        yield now == null ? new Outcome.Created(version) : new Outcome.Replaced(version);
      }
      case Command.Delete _ -> {
        if (now == null) {
          yield new Outcome.NothingToDelete();
        }
        values.remove(key);
        yield new Outcome.Deleted(++version);
      }
      case Command.Add add when failure(add) != null -> failure(add);
      case Command.Add add -> {
        long sum = (now == null ? 0 : Long.parseLong(now.text())) + add.by();
        long deadline = now == null ? deadline(add.ttlMillis().orElse(0)) : now.deadlineMillis();
        values.put(key, new Value(Long.toString(sum), ++version, deadline));
        yield new Outcome.Added(version, sum, now == null);
      }
      case Command.Touch _ when now == null -> new Outcome.PreconditionFailed(current);
      case Command.Touch touch -> {
        values.put(key, new Value(now.text(), now.version(), deadline(touch.ttlMillis())));
        yield new Outcome.Replaced(now.version());
      }
    };
  }

  /** Null if the add succeeds. */
  private Outcome.OfWrite failure(Command.Add add) {
    Value now = live(text(add.key()));
    if (now != null && !now.text().matches("0|-?[1-9][0-9]*")) {
      return new Outcome.NotANumber();
    }
    long current = now == null ? 0 : Long.parseLong(now.text());
    long sum = current + add.by();
    return sum < add.min() || sum > add.max() ? new Outcome.OutOfRange(current) : null;
  }

  private long deadline(long ttlMillis) {
    return ttlMillis == 0 ? Long.MAX_VALUE : stampMillis + ttlMillis;
  }
}
