package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.KeyAccess;
import dev.kvorum.kvnode.shard.machine.command.Proposal;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.entry.KeptOutcomes;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Carries out one entry in a shard that serves its hash: the steps of transactions across shards,
 * and commands unless their keys are locked (safety rule T6).
 *
 * @param own the hashes that the shard serves; it touches no row of another (safety rule T14)
 */
record LockingProcessor(
    CommandProcessor commands,
    TransactionTables tables,
    ExpiryIndex expiry,
    ChangeIndex changes,
    HashRange own) {

  Outcome.OfWrite apply(Proposal proposal, Entry entry) {
    return switch (proposal) {
      case Command.Write write ->
          isBlocked(write) ? new Outcome.Locked() : commands.apply(write, entry);
      case WriteGroup group -> apply(group);
      case Transaction transaction ->
          obstacle(transaction).orElseGet(() -> commands.apply(transaction, entry));
      case TransactionStep.Prepare prepare -> prepare(prepare);
      case TransactionStep.Decide decide -> decide(decide, entry);
      case TransactionStep.Finish finish -> finish(finish);
      case TransactionStep.Resolve(AttemptId attempt) -> resolve(attempt);
      case TransactionStep.Forget(List<AttemptId> attempts) -> forget(attempts);
      case TransactionStep.MergeFences merge -> mergeFences(merge.nodes());
    };
  }

  /** Leaves out the keys of other shards, and those that are locked. */
  private Outcome.OfWrite apply(WriteGroup group) {
    List<Command.Write> served = new ArrayList<>(group.writes());
    served.removeIf(write -> !own.contains(write.hash()) || isBlocked(write));
    return served.isEmpty() ? new Outcome.Locked() : commands.apply(group, served);
  }

  private boolean isBlocked(Command.Write write) {
    return !tables.locks().isEmpty() && isBlocked(write.accesses().getFirst());
  }

  private boolean isBlocked(KeyAccess access) {
    return tables.locks().blocks(access, _ -> true);
  }

  /** Why operations can't be judged here and now. */
  private Optional<Outcome.OfWrite> obstacle(Proposal proposal) {
    boolean isLocked = false;
    for (KeyAccess access : proposal.accesses()) {
      if (!own.contains(PartitionKey.hash(access.key()))) {
        return Optional.of(new Outcome.PartlyOwned(own));
      }
      isLocked |=
          tables.locks().isLocked(access.key()) && (isBlocked(access) || isOverdue(access.key()));
    }
    return isLocked ? Optional.of(new Outcome.Locked()) : Optional.empty();
  }

  /** Such a key gets no further lock: otherwise shared locks could keep it alive for ever. */
  private boolean isOverdue(byte[] key) {
    return commands.values().isOverdue(key, commands.nowMillis());
  }

  private Optional<Outcome.OfWrite> obstacleOrFull(Proposal proposal) {
    return obstacle(proposal)
        .or(
            () ->
                tables.isFull()
                    ? Optional.of(new Outcome.Busy(Limit.LOCK_TABLE))
                    : Optional.empty());
  }

  private Outcome.OfWrite prepare(TransactionStep.Prepare prepare) {
    return tables.locks().of(prepare.attempt()).isEmpty()
        ? lockIfFree(prepare)
        : prepareAgain(prepare);
  }

  /** A copy that finds its locks gets the same answer, as the keys can't have changed. */
  private Outcome.OfWrite prepareAgain(TransactionStep.Prepare prepare) {
    Set<Integer> hashes =
        prepare.operations().stream()
            .map(each -> PartitionKey.hash(each.key()))
            .collect(Collectors.toSet());
    List<PartitionLocks> held =
        tables.locks().of(prepare.attempt()).stream()
            .filter(locks -> hashes.contains(locks.hash()))
            .toList();
    if (held.isEmpty()) {
      return lockIfFree(prepare);
    }
    if (held.size() == hashes.size()) {
      return judge(prepare, held.getFirst().ticket(), _ -> {});
    }
    return obstacle(prepare).orElseGet(Outcome.Locked::new);
  }

  private Outcome.OfWrite lockIfFree(TransactionStep.Prepare prepare) {
    return obstacleOrFull(prepare).orElseGet(() -> lock(prepare));
  }

  private Outcome.Prepared lock(TransactionStep.Prepare prepare) {
    Map<byte[], LockedKey> keys = new TreeMap<>(Arrays::compareUnsigned);
    long versions = 1;
    for (Transaction.Op operation : prepare.operations()) {
      // A reader may have found such a key missing, and its lock would bring it back.
      expiry.removeIfExpired(operation.key(), commands.nowMillis(), commands.batch());
      lockWithoutWrite(operation, keys);
      versions += operation instanceof Command.Write ? 1 : 0;
    }
    long ticket = commands.values().reserveVersions(versions);
    if (prepare.sparesHistory()) {
      changes.countReserved(versions);
    }
    Outcome.Prepared prepared = judge(prepare, ticket, written -> keys.put(written.key(), written));
    Map<Integer, List<LockedKey>> byHash = new HashMap<>();
    for (LockedKey key : keys.values()) {
      byHash.computeIfAbsent(PartitionKey.hash(key.key()), _ -> new ArrayList<>(1)).add(key);
    }
    List<PartitionLocks> locks = new ArrayList<>();
    byHash.forEach(
        (hash, some) -> locks.add(new PartitionLocks(prepare.attempt(), hash, ticket, some)));
    tables.locks().add(prepare.attempt(), locks, commands.batch());
    return prepared;
  }

  private static void lockWithoutWrite(Transaction.Op operation, Map<byte[], LockedKey> keys) {
    byte[] key = operation.key();
    if (operation.checksDeadline()) {
      keys.put(key, LockedKey.keep(key));
    } else {
      keys.putIfAbsent(key, LockedKey.read(key));
    }
  }

  /**
   * @param writes gets the lock of each write, unless an operation fails
   */
  private Outcome.Prepared judge(
      TransactionStep.Prepare prepare, long ticket, Consumer<LockedKey> writes) {
    TransactionProcessor.Judged judged =
        commands
            .transactions(commands.wantsOutcome())
            .judge(prepare.operations(), prepare.readBytesMax());
    List<Outcome> outcomes = new ArrayList<>(judged.outcomes());
    if (judged.holds()) {
      long version = ticket;
      for (TransactionProcessor.JudgedWrite write : judged.writes()) {
        writes.accept(write.effect().change().withVersion(++version));
        outcomes.set(write.index(), write.effect().outcome().apply(version));
      }
    }
    return new Outcome.Prepared(ticket, outcomes);
  }

  private Outcome.OfWrite decide(TransactionStep.Decide decide, Entry entry) {
    Optional<Outcome.OfStep> known = tables.decisions().find(decide.attempt());
    if (known.isPresent()) {
      return known.get();
    }
    boolean isRepeat = commands.isRepeat(decide);
    Outcome.OfWrite outcome = obstacleOrFull(decide).orElseGet(() -> commands.apply(decide, entry));
    if (!(outcome instanceof Outcome.OfTransaction judged)) {
      return outcome;
    }
    // The locks of a repeat are dropped: an earlier attempt has had its own (safety rule T5).
    Tickets tickets =
        judged instanceof Outcome.Committed && !isRepeat ? decide.tickets() : Tickets.NONE;
    var kept = new Outcome.Decided(Optional.of(KeptOutcomes.withoutReads(judged)), tickets);
    tables.decisions().add(decide.attempt(), kept, commands.batch());
    return new Outcome.Decided(Optional.of(judged), tickets);
  }

  private Outcome.Finished finish(TransactionStep.Finish finish) {
    for (PartitionLocks locks : tables.locks().remove(finish.attempt(), commands.batch())) {
      if (finish.tickets().commits(locks.hash(), locks.ticket())) {
        locks
            .keys()
            .forEach(key -> commands.values().commit(key, commands.nowMillis(), commands.batch()));
      }
    }
    return new Outcome.Finished(own);
  }

  private Outcome.OfStep resolve(AttemptId attempt) {
    Optional<Outcome.OfStep> known = tables.decisions().find(attempt);
    if (known.isEmpty()) {
      tables.decisions().add(attempt, Outcome.Decided.ABORTED, commands.batch());
    }
    return known.orElse(Outcome.Decided.ABORTED);
  }

  private Outcome.Finished mergeFences(List<Long> nodes) {
    tables.decisions().fences().mergeIntoCommon(nodes, commands.batch());
    return new Outcome.Finished(own);
  }

  private Outcome.Finished forget(List<AttemptId> attempts) {
    tables
        .decisions()
        .forget(
            attempts.stream().filter(each -> own.contains(each.homeHash())).toList(),
            commands.batch());
    return new Outcome.Finished(own);
  }
}
