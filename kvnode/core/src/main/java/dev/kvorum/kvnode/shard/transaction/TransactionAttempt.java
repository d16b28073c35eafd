package dev.kvorum.kvnode.shard.transaction;

import dev.kvorum.kvnode.meta.PartitionKey;
import dev.kvorum.kvnode.shard.machine.StepCodec;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.TransactionPart;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import dev.kvorum.kvnode.shard.replica.Stage;
import dev.kvorum.kvnode.shard.route.Parallel;
import dev.kvorum.kvnode.shard.route.RequestTrace;
import dev.kvorum.kvnode.shard.route.StepResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** One attempt of a transaction across shards, on the thread of its request. */
final class TransactionAttempt {
  private final Steps steps;
  private final Attempts attempts;
  private final TransactionPlan plan;
  private final Transaction transaction;
  private final List<TransactionPart> others;
  private final TransactionPart home;
  private final long deadlineNanos;
  private final AttemptId id;

  /** The successor of a lost home must not decide this attempt (safety rule D6). */
  private final BooleanSupplier hasItsHome;

  /** The answers of the first of {@link #others}. */
  private List<StepResult> prepared = List.of();

  /**
   * @param parts at least two, by ascending hash
   */
  TransactionAttempt(
      Steps steps,
      Attempts attempts,
      TransactionPlan plan,
      List<TransactionPart> parts,
      long deadlineNanos) {
    this.steps = steps;
    this.attempts = attempts;
    this.plan = plan;
    this.deadlineNanos = deadlineNanos;
    transaction = plan.transaction();
    others = parts.subList(0, parts.size() - 1);
    home = parts.getLast();
    hasItsHome = steps.router().untilFenced(steps.keyspace(), transaction.hash());
    id = attempts.begin(steps.keyspace(), transaction.hash(), plan.isInOrder() ? others.size() : 1);
  }

  /** Empty if it has certainly not committed, and another attempt may. */
  Optional<Outcome.OfWrite> run() {
    try {
      if (!hasItsHome.getAsBoolean()) {
        return Optional.of(new Outcome.NoLeader());
      }
      boolean isSerial = plan.isInOrder() || others.size() == 1;
      long began = steps.clock().nanos();
      prepared = isSerial ? prepareInOrder() : prepareAtOnce();
      Optional<Outcome.OfWrite> obstacle = obstacle();
      String detail = "shards=" + others.size() + " order=" + (isSerial ? "serial" : "parallel");
      RequestTrace.current().ifPresent(trace -> trace.addPhase(Stage.Kind.PREPARE, began, detail));
      if (obstacle.isPresent()) {
        release();
        return plan.after(obstacle.get());
      }
      if (!isSerial && hasTooLargeValues()) { // maybe only for its share; in order it gets the rest
        release();
        plan.goInOrder();
        return Optional.empty();
      }
      return decide();
    } finally {
      attempts.end(steps.keyspace(), id);
    }
  }

  /** Each part waits only for locks above those that the attempt has (safety rule T9). */
  private List<StepResult> prepareInOrder() {
    List<StepResult> results = new ArrayList<>();
    for (TransactionPart part : others) {
      results.add(prepare(part, Transaction.VALUE_BYTES_MAX - readBytes(results), true));
      if (!(results.getLast().outcome() instanceof Outcome.Prepared)) {
        break;
      }
    }
    return results;
  }

  private List<StepResult> prepareAtOnce() {
    int readBytesMax = Transaction.VALUE_BYTES_MAX / others.size();
    return Parallel.map(others, part -> prepare(part, readBytesMax, false), steps.threads());
  }

  private StepResult prepare(TransactionPart part, int readBytesMax, boolean waits) {
    return steps.send(
        new TransactionStep.Prepare(id, part.operations(), readBytesMax, waits), deadlineNanos);
  }

  private static int readBytes(List<StepResult> results) {
    return results.stream()
        .flatMap(result -> outcomesOf(result).stream())
        .mapToInt(outcome -> outcome instanceof Outcome.Found found ? found.value().length : 0)
        .sum();
  }

  private static List<Outcome> outcomesOf(StepResult result) {
    return result.outcome() instanceof Outcome.Prepared done ? done.operations() : List.of();
  }

  /**
   * Why the home isn't asked. A condition that has failed is no reason: the transaction may be the
   * repeat of one that has committed (safety rule T5).
   */
  private Optional<Outcome.OfWrite> obstacle() {
    return prepared.stream()
        .map(StepResult::outcome)
        .filter(outcome -> !(outcome instanceof Outcome.Prepared))
        .findFirst()
        .map(
            outcome ->
                switch (outcome) {
                  case Outcome.Unknown _ -> new Outcome.NoLeader();
                  case Outcome.IdempotencyTableFull _ -> new Outcome.Busy();
                  default -> outcome;
                });
  }

  private boolean hasTooLargeValues() {
    return prepared.stream()
        .anyMatch(result -> outcomesOf(result).contains(new Outcome.ValuesTooLarge()));
  }

  /** Once a copy may have arrived, only the home's word releases the locks (safety rule T3). */
  private Optional<Outcome.OfWrite> decide() {
    StepResult sent =
        steps.router().sendWhile(hasItsHome, steps.keyspace(), decision(), deadlineNanos);
    Outcome.OfWrite answer =
        sent.outcome() instanceof Outcome.IdempotencyTableFull && transaction.requestId().isEmpty()
            ? new Outcome.Busy()
            : sent.outcome();
    if (isInDoubt(sent)) {
      return resolve(answer);
    }
    return switch (answer) {
      case Outcome.Decided decided -> finish(decided);
      case Outcome.Forgotten(long fence) -> {
        attempts.goOnAbove(fence);
        release();
        yield mayBeCommitted(sent) ? plan.afterDoubt() : Optional.empty();
      }
      default -> {
        release();
        yield plan.after(answer);
      }
    };
  }

  private static boolean isInDoubt(StepResult sent) {
    return sent.hadLostCopy()
        && !(sent.outcome() instanceof Outcome.Decided
            || sent.outcome() instanceof Outcome.Forgotten);
  }

  /** Recovery may have finished and forgotten what a lost copy has committed. */
  private static boolean mayBeCommitted(StepResult forgotten) {
    return forgotten.hadLostCopy();
  }

  private TransactionStep.Decide decision() {
    List<Outcome> outcomes =
        new ArrayList<>(Collections.nCopies(transaction.operations().size(), Outcome.NOT_DONE));
    SortedMap<Integer, Long> tickets = new TreeMap<>();
    for (int i = 0; i < others.size(); i++) {
      var done = (Outcome.Prepared) prepared.get(i).outcome();
      others.get(i).place(done.operations(), outcomes);
      for (Transaction.Op operation : others.get(i).operations()) {
        if (operation instanceof Command.Write write) {
          tickets.put(write.hash(), done.ticket());
        }
      }
    }
    outcomes.replaceAll(each -> each instanceof Outcome.OfRead ? Outcome.NOT_DONE : each);
    return new TransactionStep.Decide(
        id,
        home,
        Transaction.VALUE_BYTES_MAX - readBytes(prepared),
        outcomes,
        new Tickets(tickets),
        transaction.requestId(),
        StepCodec.digestOf(transaction));
  }

  /** The client waits for the home only while it has time. If that fails, recovery takes over. */
  private Optional<Outcome.OfWrite> resolve(Outcome.OfWrite lastAnswer) {
    var resolve = new TransactionStep.Resolve(id);
    if (!(lastAnswer instanceof Outcome.Unknown)
        && steps.send(resolve, deadlineNanos).outcome() instanceof Outcome.Decided decided) {
      return finish(decided).or(() -> plan.after(lastAnswer));
    }
    steps
        .threads()
        .execute(
            () -> {
              if (steps.send(resolve) instanceof Outcome.Decided decided) {
                carryOut(decided);
              }
            });
    return Optional.of(new Outcome.Unknown());
  }

  /** The client gets its answer while the other shards still apply their writes. */
  private Optional<Outcome.OfWrite> finish(Outcome.Decided decided) {
    steps.threads().execute(() -> carryOut(decided));
    return decided.outcome().flatMap(this::withReads);
  }

  private void carryOut(Outcome.Decided decided) {
    if (finishParts(decided.tickets())) {
      attempts.forgetSoon(steps.keyspace(), id);
    }
  }

  private void release() {
    steps.threads().execute(() -> finishParts(Tickets.NONE));
  }

  /** Returns whether all shards have dropped their locks. */
  private boolean finishParts(Tickets tickets) {
    List<List<Integer>> locked = new ArrayList<>();
    for (int i = 0; i < prepared.size(); i++) {
      if (prepared.get(i).outcome() instanceof Outcome.Prepared || prepared.get(i).hadLostCopy()) {
        locked.add(
            others.get(i).operations().stream()
                .map(each -> PartitionKey.hash(each.key()))
                .toList());
      }
    }
    return !Parallel.map(locked, hashes -> steps.finish(id, hashes, tickets), steps.threads())
        .contains(false);
  }

  /** No decision keeps values, so the home's are gone if its first answer was lost. */
  private Optional<Outcome.OfWrite> withReads(Outcome.OfTransaction judged) {
    List<Outcome> all = new ArrayList<>(judged.operations());
    List<Outcome> read = new ArrayList<>(all);
    for (int i = 0; i < others.size(); i++) {
      others.get(i).place(outcomesOf(prepared.get(i)), read);
    }
    for (int i = 0; i < all.size(); i++) {
      if (transaction.operations().get(i) instanceof Transaction.Get
          && all.get(i) instanceof Outcome.NotDone) {
        if (read.get(i) instanceof Outcome.NotDone) {
          boolean hasWritten =
              judged instanceof Outcome.Committed
                  && transaction.operations().stream().anyMatch(Command.Write.class::isInstance);
          return hasWritten ? Optional.of(new Outcome.Unknown()) : Optional.empty();
        }
        all.set(i, read.get(i));
      }
    }
    return Optional.of(judged.with(all));
  }
}
