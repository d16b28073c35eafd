package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.Transaction.Op;
import dev.kvorum.kvnode.shard.machine.command.TransactionPart;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Judges and applies the operations of a transaction in one shard. All replicas look at every key
 * before the first write, and so come to the same outcome.
 *
 * @param nowMillis the stamp of the entry
 * @param wantsReads whether a client waits for the values of gets
 */
record TransactionProcessor(VersionedValues values, long nowMillis, boolean wantsReads) {
  /**
   * The outcomes as far as they are known before the first write.
   *
   * @param writes all of them, unless an operation has failed
   */
  record Judged(List<Outcome> outcomes, List<JudgedWrite> writes) {

    boolean holds() {
      return outcomes.stream().noneMatch(TransactionProcessor::isFailure);
    }
  }

  /**
   * @param index among the operations that were judged
   * @param stored what its key has
   */
  record JudgedWrite(int index, WriteEffect effect, Optional<byte[]> stored) {}

  Outcome.OfTransaction apply(Transaction transaction, Batch batch) {
    List<Op> operations = transaction.operations();
    return apply(
        TransactionPart.whole(operations),
        Transaction.VALUE_BYTES_MAX,
        Collections.nCopies(operations.size(), Outcome.NOT_DONE),
        batch);
  }

  Outcome.OfTransaction apply(TransactionStep.Decide decide, Batch batch) {
    return apply(decide.part(), decide.readBytesMax(), decide.others(), batch);
  }

  private Outcome.OfTransaction apply(
      TransactionPart part, int readBytesMax, List<Outcome> others, Batch batch) {
    Judged judged = judge(part.operations(), readBytesMax);
    List<Outcome> outcomes = new ArrayList<>(others);
    part.place(judged.outcomes(), outcomes);
    if (outcomes.stream().anyMatch(TransactionProcessor::isFailure)) {
      return notCommitted(part, outcomes);
    }
    for (JudgedWrite write : judged.writes()) {
      outcomes.set(
          part.positions().get(write.index()),
          values.apply(write.effect(), write.stored(), nowMillis, batch));
    }
    return new Outcome.Committed(outcomes);
  }

  /** Keeps the first failure, and the gets of this part. */
  private static Outcome.NotCommitted notCommitted(TransactionPart part, List<Outcome> outcomes) {
    List<Outcome> kept = new ArrayList<>(Collections.nCopies(outcomes.size(), Outcome.NOT_DONE));
    int first = 0;
    while (!isFailure(outcomes.get(first))) {
      first++;
    }
    kept.set(first, outcomes.get(first));
    for (int i = 0; i < part.operations().size(); i++) {
      if (part.operations().get(i) instanceof Transaction.Get) {
        kept.set(part.positions().get(i), outcomes.get(part.positions().get(i)));
      }
    }
    return new Outcome.NotCommitted(kept);
  }

  /** The first outcome of a repeated transaction, with what the keys of a part have now. */
  Outcome.OfTransaction repeat(
      TransactionPart part, int readBytesMax, Outcome.OfTransaction first) {
    List<Outcome> outcomes = new ArrayList<>(first.operations());
    var room = new Room(readBytesMax);
    for (int i = 0; i < part.operations().size(); i++) {
      int position = part.positions().get(i);
      // One that was too large has failed the batch, which its repeat says, too.
      if (part.operations().get(i) instanceof Transaction.Get get
          && outcomes.get(position) instanceof Outcome.NotDone) {
        outcomes.set(position, judge(get, i, room, _ -> {}));
      }
    }
    return first.with(outcomes);
  }

  /** After the first failure only reads go on. */
  Judged judge(List<Op> operations, int readBytesMax) {
    List<Outcome> outcomes = new ArrayList<>(operations.size());
    List<JudgedWrite> writes = new ArrayList<>(operations.size());
    var room = new Room(readBytesMax);
    boolean failed = false;
    for (Op operation : operations) {
      if (failed && !(operation instanceof Transaction.Get)) {
        outcomes.add(Outcome.NOT_DONE);
        continue;
      }
      Outcome outcome = judge(operation, outcomes.size(), room, writes::add);
      failed |= isFailure(outcome);
      outcomes.add(outcome);
    }
    return new Judged(outcomes, writes);
  }

  /**
   * The stored value of a key. Of an expired value, which takes no {@link Room}, only the deadline
   * is kept.
   */
  private Optional<byte[]> find(byte[] key) {
    return values
        .find(EngineKeys.data(key))
        .map(
            stored ->
                values.isExpired(key, stored, nowMillis)
                    ? StoredValue.withoutValue(stored)
                    : stored);
  }

  private Outcome judge(Op operation, int index, Room room, Consumer<JudgedWrite> writes) {
    Optional<byte[]> stored = find(operation.key());
    Optional<byte[]> live = values.live(operation.key(), stored, nowMillis);
    if (!room.take(operation, live)) {
      return new Outcome.ValuesTooLarge();
    }
    return switch (operation) {
      case Command.Write write -> {
        WriteEffect effect = values.evaluate(write, live, nowMillis, false);
        writes.accept(new JudgedWrite(index, effect, stored));
        Outcome withoutVersion = effect.outcome().apply(0);
        yield isFailure(withoutVersion) ? withoutVersion : Outcome.NOT_DONE;
      }
      case Transaction.Check check ->
          VersionedValues.holds(check.condition(), live)
              ? new Outcome.ConditionHeld(VersionedValues.version(live))
              : new Outcome.PreconditionFailed(VersionedValues.version(live));
      case Transaction.Get _ -> wantsReads ? found(live) : Outcome.NOT_DONE;
    };
  }

  private Outcome found(Optional<byte[]> live) {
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

  /** The remainders of {@link Transaction#VALUE_BYTES_MAX}: for all values, and for gets. */
  private static final class Room {
    private int bytes = Transaction.VALUE_BYTES_MAX;
    private int readBytes;

    Room(int readBytesMax) {
      readBytes = readBytesMax;
    }

    boolean take(Op operation, Optional<byte[]> value) {
      int wanted = value.map(found -> found.length).orElse(0);
      int read = operation instanceof Transaction.Get ? wanted : 0;
      if (wanted > bytes || read > Math.max(0, readBytes)) {
        return false;
      }
      bytes -= wanted;
      readBytes -= read;
      return true;
    }
  }
}
