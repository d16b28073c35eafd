package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.meta.PartitionKey;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.Invariant;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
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
  /** Applies a write or a transaction. */
  Outcome.OfWrite apply(Command command, Entry entry) {
    if (command.requestId().isEmpty()) {
      return apply(command, wantsOutcome);
    }
    return switch (command.requestId().get()) {
      case IdempotencyKey key -> applyOnce(key, command, entry);
      case WriterRequest request -> applyOnce(request, List.of(command)).getFirst();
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

  private Outcome.OfWrite apply(Command command, boolean wantsExact) {
    return switch (command) {
      case Command.Write write -> values.apply(write, nowMillis, batch, wantsExact);
      case Transaction transaction ->
          new TransactionProcessor(values).apply(transaction, nowMillis, batch, wantsExact);
      case WriteGroup _ -> throw new Invariant.Broken("a group is applied write by write");
    };
  }

  /** Another request with the same key is refused, and so is a new key when the table is full. */
  private Outcome.OfWrite applyOnce(IdempotencyKey key, Command command, Entry entry) {
    tables.expire(nowMillis, batch);
    byte[] digest = DedupeRecord.digestOf(entry.data());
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
    int partition = PartitionKey.hash(command.key());
    var record =
        new DedupeRecord(
            entry.index(), nowMillis, partition, digest, KeptOutcomes.withoutReads(outcome));
    tables.keys().remember(key, record, batch);
    return outcome;
  }

  /** Writes that were applied before are answered even if the others are refused. */
  private List<Outcome.OfWrite> applyOnce(WriterRequest request, List<? extends Command> writes) {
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
    for (Command write : writes) {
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
      WriterRequest request, List<? extends Command> writes, WriterRecord before) {
    WriterTable writers = tables.writers();
    List<? extends Command> added = writers.newWrites(request, writes);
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
  private Outcome.OfWrite applyToKeep(Command command) {
    return apply(command, wantsOutcome || command instanceof Command.Write);
  }

  private Outcome.OfWrite repeat(Command command, Outcome.OfWrite first) {
    return command instanceof Transaction transaction
            && first instanceof Outcome.OfTransaction judged
        ? new TransactionProcessor(values).repeat(transaction, judged, nowMillis, wantsOutcome)
        : first;
  }
}
