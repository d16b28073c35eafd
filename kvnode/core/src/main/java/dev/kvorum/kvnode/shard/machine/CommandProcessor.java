package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.Invariant;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.Proposal;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.TransactionPart;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.shard.machine.entry.KeptOutcomes;
import dev.kvorum.kvnode.shard.machine.entry.WriteDigest;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Carries out the command of one entry. A command with a {@link RequestId} is applied once, and its
 * repeats get the first outcome (safety rules 25 and A18).
 *
 * @param nowMillis the stamp of the entry
 * @param wantsOutcome whether a client waits for the outcome
 */
record CommandProcessor(
    VersionedValues values,
    RequestTables tables,
    long nowMillis,
    Batch batch,
    boolean wantsOutcome) {
  /** Applies a write, a transaction, or the part of one at its home. */
  Outcome.OfWrite apply(Proposal command, Entry entry) {
    if (command.requestId().isEmpty()) {
      return apply(command, wantsOutcome);
    }
    return switch (command.requestId().get()) {
      case IdempotencyKey key -> applyOnce(key, command, entry);
      case WriterRequest request -> applyOnce(request, List.of(command)).getFirst();
    };
  }

  /** Whether a transaction would be answered from the record of an earlier copy. */
  boolean isRepeat(TransactionStep.Decide decide) {
    tables.expire(nowMillis, batch);
    return switch (decide.requestId().orElse(null)) {
      case null -> false;
      case IdempotencyKey key -> !tables.keys().find(key).isEmpty();
      case WriterRequest request -> tables.writers().newWrites(request, List.of(decide)).isEmpty();
    };
  }

  /** Applies those writes of a group whose keys the shard serves. */
  Outcome.GroupWritten apply(WriteGroup group, List<Command.Write> served) {
    List<Outcome.OfWrite> ended =
        group.writer().isPresent()
            ? applyOnce(group.writer().get(), served)
            : served.stream().map(write -> apply(write, wantsOutcome)).toList();
    List<Outcome> outcomes = new ArrayList<>(group.writes().size());
    int next = 0;
    for (Command.Write write : group.writes()) {
      boolean isServed = next < served.size() && served.get(next).equals(write);
      outcomes.add(isServed ? ended.get(next++) : Outcome.NOT_DONE);
    }
    return new Outcome.GroupWritten(outcomes);
  }

  private Outcome.OfWrite apply(Proposal command, boolean wantsExact) {
    return switch (command) {
      case Command.Write write -> values.apply(write, nowMillis, batch, wantsExact);
      case Transaction transaction -> transactions(wantsExact).apply(transaction, batch);
      case TransactionStep.Decide decide -> transactions(wantsExact).apply(decide, batch);
      case WriteGroup _, TransactionStep _ ->
          throw new Invariant.Broken("only writes and transactions are applied here");
    };
  }

  TransactionProcessor transactions(boolean wantsReads) {
    return new TransactionProcessor(values, nowMillis, wantsReads);
  }

  /** Another request with the same key is refused, and so is a new key when the table is full. */
  private Outcome.OfWrite applyOnce(IdempotencyKey key, Proposal command, Entry entry) {
    tables.expire(nowMillis, batch);
    byte[] digest = digestOf(command, entry);
    List<DedupeRecord> before = tables.keys().find(key);
    for (DedupeRecord known : before) {
      if (known.isOfRequest(digest)) {
        return repeat(command, known.outcome());
      }
    }
    if (!before.isEmpty()) {
      return new Outcome.IdempotencyKeyReused();
    }
    if (tables.keys().isFull()) {
      return new Outcome.IdempotencyTableFull();
    }
    Outcome.OfWrite outcome = applyToKeep(command);

    var record =
        new DedupeRecord(
            entry.index(), nowMillis, command.hash(), digest, KeptOutcomes.withoutReads(outcome));
    tables.keys().remember(key, record, batch);
    return outcome;
  }

  /** That of a transaction in several partitions doesn't depend on how many shards it needs. */
  private byte[] digestOf(Proposal command, Entry entry) {
    return command instanceof TransactionStep
            || command instanceof Transaction transaction && !transaction.isInOnePartition()
        ? tables.writers().digestOf(command).bytes()
        : DedupeRecord.digestOf(entry.data());
  }

  /** Writes that were applied before are answered even if the others are refused. */
  private List<Outcome.OfWrite> applyOnce(WriterRequest request, List<? extends Proposal> writes) {
    tables.expire(nowMillis, batch);
    WriterTable writers = tables.writers();
    if (writers.isSuperseded(request)) {
      return Collections.nCopies(writes.size(), new Outcome.Superseded());
    }
    WriterRecord before =
        writers
            .find(request)
            .orElseGet(() -> new WriterRecord(request.sequence(), nowMillis, List.of()));
    Optional<Outcome.OfWrite> refusal = refusal(request, writes, before);
    List<WriterRecord.AppliedWrite> applied = new ArrayList<>(before.writes());
    List<Outcome.OfWrite> outcomes = new ArrayList<>(writes.size());
    for (Proposal write : writes) {
      WriteDigest digest = writers.digestOf(write);
      Optional<Outcome.OfWrite> first = before.outcomeOf(digest);
      if (first.isPresent()) {
        outcomes.add(repeat(write, first.get()));
      } else if (refusal.isPresent()) {
        outcomes.add(refusal.get());
      } else {
        outcomes.add(applyToKeep(write));
        applied.add(
            new WriterRecord.AppliedWrite(digest, KeptOutcomes.withoutReads(outcomes.getLast())));
      }
    }
    if (refusal.isEmpty()) {
      writers.remember(request.writer(), new WriterRecord(request.sequence(), nowMillis, applied));
    }
    return outcomes;
  }

  private Optional<Outcome.OfWrite> refusal(
      WriterRequest request, List<? extends Proposal> writes, WriterRecord before) {
    WriterTable writers = tables.writers();
    List<? extends Proposal> added = writers.newWrites(request, writes);
    if (!added.isEmpty() && !before.hasRoomFor(added)) {
      return Optional.of(new Outcome.TooManyWrites());
    }
    return writers.isFull() && writers.addedBytes(request, added) > 0
        ? Optional.of(new Outcome.IdempotencyTableFull())
        : Optional.empty();
  }

  /**
   * All replicas need the exact outcome for a repeat; only a transaction's reads are made again.
   */
  private Outcome.OfWrite applyToKeep(Proposal command) {
    return apply(command, wantsOutcome || command instanceof Command.Write);
  }

  private Outcome.OfWrite repeat(Proposal command, Outcome.OfWrite first) {
    if (!wantsOutcome || !(first instanceof Outcome.OfTransaction judged)) {
      return first;
    }
    return command instanceof TransactionStep.Decide decide
        ? transactions(true).repeat(decide.part(), decide.readBytesMax(), judged)
        : transactions(true)
            .repeat(
                TransactionPart.whole(((Transaction) command).operations()),
                Transaction.VALUE_BYTES_MAX,
                judged);
  }
}
