package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.Transaction.Op;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Applies transactions. All replicas look at every key before the first write, and so come to the
 * same outcome; only the one whose client waits keeps values for it.
 */
final class TransactionProcessor {

  /**
   * For the values that the keys have before the transaction: one of the largest, with its version
   * and deadline. Otherwise a small command makes all replicas rewrite more than their memory.
   */
  private static final int VALUE_BYTES_MAX = (1 << 20) + (16 << 10);

  private final VersionedValues values;

  TransactionProcessor(VersionedValues values) {
    this.values = values;
  }

  /**
   * @param nowMillis the stamp of the transaction's entry
   * @param wantsOutcome whether a client waits for the outcome
   */
  Outcome.OfTransaction apply(
      Transaction transaction, long nowMillis, Batch batch, boolean wantsOutcome) {
    List<Op> operations = transaction.operations();
    List<Optional<byte[]>> stored = new ArrayList<>(operations.size());
    List<Outcome> outcomes = judge(operations, stored, nowMillis, wantsOutcome);
    if (outcomes.stream().anyMatch(TransactionProcessor::isFailure)) {
      outcomes.replaceAll(each -> each instanceof Outcome.ConditionHeld ? Outcome.NOT_DONE : each);
      return new Outcome.NotCommitted(outcomes);
    }
    for (int i = 0; i < operations.size(); i++) {
      if (operations.get(i) instanceof Command.Write write) {
        outcomes.set(i, values.apply(write, stored.get(i), nowMillis, batch));
      }
    }
    return new Outcome.Committed(outcomes);
  }

  /** The first outcome of a repeated transaction, with what its keys have now. */
  Outcome.OfTransaction repeat(
      Transaction transaction, Outcome.OfTransaction first, long nowMillis, boolean wantsOutcome) {
    if (!wantsOutcome) {
      return first;
    }
    List<Outcome> outcomes = new ArrayList<>(first.operations());
    var room = new Room();
    for (int i = 0; i < outcomes.size(); i++) {
      // One that was too large has failed the batch, which its repeat says, too.
      if (transaction.operations().get(i) instanceof Transaction.Get get
          && outcomes.get(i) instanceof Outcome.NotDone) {
        outcomes.set(i, judge(get, find(get.key(), nowMillis), room, nowMillis, true));
      }
    }
    return first.with(outcomes);
  }

  /**
   * The outcomes as far as they are known before the first write. After the first failure only
   * reads go on.
   *
   * @param stored gets what the keys have, unless an operation fails
   */
  private List<Outcome> judge(
      List<Op> operations, List<Optional<byte[]>> stored, long nowMillis, boolean wantsOutcome) {
    List<Outcome> outcomes = new ArrayList<>(operations.size());
    var room = new Room();
    boolean failed = false;
    for (Op operation : operations) {
      if (failed && !(operation instanceof Transaction.Get)) {
        outcomes.add(Outcome.NOT_DONE);
        continue;
      }
      stored.add(find(operation.key(), nowMillis));
      Outcome outcome = judge(operation, stored.getLast(), room, nowMillis, wantsOutcome);
      failed |= isFailure(outcome);
      outcomes.add(outcome);
    }
    return outcomes;
  }

  /**
   * The stored value of a key. Of an expired value, which takes no {@link Room}, only the deadline
   * is kept.
   */
  private Optional<byte[]> find(byte[] key, long nowMillis) {
    return values
        .find(EngineKeys.data(key))
        .map(
            stored ->
                StoredValue.isExpired(StoredValue.deadlineOf(stored), nowMillis)
                    ? StoredValue.withoutValue(stored)
                    : stored);
  }

  private static Outcome judge(
      Op operation, Optional<byte[]> stored, Room room, long nowMillis, boolean wantsOutcome) {
    Optional<byte[]> live = VersionedValues.live(stored, nowMillis);
    if (!room.take(live)) {
      return new Outcome.ValuesTooLarge();
    }
    OptionalLong current = VersionedValues.version(live);
    if (!isAllowed(operation, current)) {
      return new Outcome.PreconditionFailed(current);
    }
    return switch (operation) {
      case Command.Add add
          when Addition.of(add, live, nowMillis) instanceof Addition.Failed failed ->
          failed.outcome();
      case Command.Write _ -> Outcome.NOT_DONE;
      case Transaction.Check _ -> new Outcome.ConditionHeld(current);
      case Transaction.Get _ -> wantsOutcome ? found(live, nowMillis) : Outcome.NOT_DONE;
    };
  }

  private static boolean isAllowed(Op operation, OptionalLong current) {
    return switch (operation) {
      case Transaction.Get _ -> true;
      case Transaction.Check check -> VersionedValues.holds(check.condition(), current);
      case Command.Touch touch ->
          current.isPresent() && VersionedValues.holds(touch.condition(), current);
      case Command.Write write -> VersionedValues.holds(write.condition(), current);
    };
  }

  private static Outcome found(Optional<byte[]> live, long nowMillis) {
    if (live.isEmpty()) {
      return new Outcome.Missing(OptionalLong.empty());
    }
    StoredValue value = StoredValue.decode(live.get());
    return new Outcome.Found(
        value.value(), value.version(), value.ttlMillis(() -> nowMillis), OptionalLong.empty());
  }

  private static boolean isFailure(Outcome outcome) {
    return outcome instanceof Outcome.PreconditionFailed
        || outcome instanceof Outcome.ValuesTooLarge
        || outcome instanceof Outcome.NotANumber
        || outcome instanceof Outcome.OutOfRange;
  }

  /** The remainder of {@link #VALUE_BYTES_MAX}. */
  private static final class Room {

    private int bytes = VALUE_BYTES_MAX;

    boolean take(Optional<byte[]> value) {
      int wanted = value.map(found -> found.length).orElse(0);
      boolean fits = wanted <= bytes;
      bytes -= fits ? wanted : 0;
      return fits;
    }
  }
}
