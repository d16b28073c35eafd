package dev.kvorum.kvnode.shard.transaction;

import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.TransactionPart;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import dev.kvorum.kvnode.shard.replica.Stage;
import dev.kvorum.kvnode.shard.route.RequestTrace;
import dev.kvorum.kvnode.shard.route.StepResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * One attempt of a transaction across shards, as a state machine: the answer to a step sends the
 * next one, on the thread that delivers it.
 */
final class TransactionAttempt {
  private final Steps steps;
  private final Attempts attempts;
  private final TransactionPlan plan;
  private final TransactionPlan.Order order;
  private final Transaction transaction;
  private final Prepares others;
  private final TransactionPart home;
  private final AttemptId id;
  private final Consumer<Optional<Outcome.OfWrite>> result;
  private final Optional<RequestTrace> trace = RequestTrace.current();
  private final Requester requester = Requester.current();
  private final long beganNanos;

  /** The successor of a lost home must not decide this attempt (safety rule D6). */
  private final BooleanSupplier hasItsHome;

  /**
   * @param parts at least two, by ascending hash
   * @param result gets nothing if the attempt has certainly not committed, and another one may
   */
  TransactionAttempt(
      Steps steps,
      Attempts attempts,
      TransactionPlan plan,
      List<TransactionPart> parts,
      Consumer<Optional<Outcome.OfWrite>> result) {
    this.steps = steps;
    this.attempts = attempts;
    this.plan = plan;
    this.result = result;
    transaction = plan.transaction();
    others = new Prepares(parts.subList(0, parts.size() - 1));
    home = parts.getLast();

    order = plan.order(parts.size());
    beganNanos = steps.clock().nanos();
    int homeHash = transaction.hash();
    hasItsHome = steps.untilFenced(homeHash);
    id = attempts.begin(steps.keyspace(), homeHash, isSerial() ? others.size() : AttemptId.BY_AGE);
  }

  void begin() {
    if (!hasItsHome.getAsBoolean()) {
      end(Optional.of(new Outcome.NoLeader()));
    } else if (isSerial()) {
      prepare(0, others.readBytesLeft());
    } else {
      for (int part = 0; part < others.size(); part++) {
        prepare(part, Transaction.VALUE_BYTES_MAX / others.size());
      }
    }
  }

  private boolean isSerial() {
    return order == TransactionPlan.Order.BY_HASH;
  }

  private void prepare(int part, int readBytesMax) {
    var step =
        new TransactionStep.Prepare(
            id, others.operations(part), readBytesMax, /* sparesHistory= */ true);
    steps.sendWhile(
        others::areWanted,
        step,
        plan.deadlineNanos(),
        Optional.empty(),
        answer -> prepared(part, answer));
  }

  private void prepared(int part, StepResult answer) {
    switch (others.add(part, answer)) {
      case GO_ON -> {
        if (isSerial()) {
          prepare(part + 1, others.readBytesLeft());
        }
      }
      case DECIDE -> {
        tracePrepares();
        if (!isSerial() && others.hasTooLargeValues()) { // maybe only for its share of the bytes
          plan.goInOrder();
          abort(Optional.empty());
        } else {
          decide();
        }
      }
      case GIVE_UP -> {
        tracePrepares();
        abort(
            plan.after(
                switch (answer.outcome()) {
                  case Outcome.Unknown _ -> new Outcome.NoLeader();
                  case Outcome.IdempotencyTableFull _ -> new Outcome.Busy(Limit.RETRY_RECORDS);
                  default -> answer.outcome();
                }));
      }
      case RELEASE -> release();
    }
  }

  private void tracePrepares() {
    trace.ifPresent(
        traced ->
            traced.addPhase(
                Stage.Kind.PREPARE,
                beganNanos,
                "shards=" + others.size() + " order=" + (isSerial() ? "serial" : "parallel")));
  }

  /** The decision is the client's write, so an absence drops it on whatever thread it is sent. */
  private void decide() {
    Requester.binding(() -> requester)
        .run(
            () ->
                steps.sendWhile(
                    hasItsHome, decision(), plan.deadlineNanos(), trace, this::decided));
  }

  private TransactionStep.Decide decision() {
    List<Outcome> outcomes = others.outcomes(transaction.operationCount());
    outcomes.replaceAll(each -> each instanceof Outcome.OfRead ? Outcome.NOT_DONE : each);
    return new TransactionStep.Decide(
        id,
        home,
        others.readBytesLeft(),
        outcomes,
        others.tickets(),
        transaction.requestId(),
        plan.digest());
  }

  /** Once a copy may have arrived, only the home's word releases the locks (safety rule T3). */
  private void decided(StepResult sent) {
    Outcome.OfWrite answer =
        sent.outcome() instanceof Outcome.IdempotencyTableFull && transaction.requestId().isEmpty()
            ? new Outcome.Busy(Limit.RETRY_RECORDS)
            : sent.outcome();
    if (isInDoubt(sent)) {
      resolve(answer);
      return;
    }
    switch (answer) {
      case Outcome.Decided decided -> end(finish(decided));
      case Outcome.Forgotten(long fence) -> {
        attempts.goOnAbove(fence);
        abort(mayBeCommitted(sent) ? plan.afterDoubt() : Optional.empty());
      }
      default -> abort(plan.after(answer));
    }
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

  /** The client waits for the home only while it has time. */
  private void resolve(Outcome.OfWrite lastAnswer) {
    if (lastAnswer instanceof Outcome.Unknown) {
      resolveInBackground();
      return;
    }
    steps.send(
        new TransactionStep.Resolve(id),
        plan.deadlineNanos(),
        answer -> {
          if (answer.outcome() instanceof Outcome.Decided decided) {
            end(finish(decided).or(() -> plan.after(lastAnswer)));
          } else {
            resolveInBackground();
          }
        });
  }

  /** If that fails, recovery takes over. */
  private void resolveInBackground() {
    steps.send(
        new TransactionStep.Resolve(id),
        answer -> {
          if (answer instanceof Outcome.Decided decided) {
            carryOut(decided);
          }
        });
    end(Optional.of(new Outcome.Unknown()));
  }

  /** The client gets its answer while the other shards still apply their writes. */
  private Optional<Outcome.OfWrite> finish(Outcome.Decided decided) {
    carryOut(decided);
    return decided.outcome().flatMap(this::withReads);
  }

  private void carryOut(Outcome.Decided decided) {
    steps.finishAll(id, others.takeLocked(), decided.tickets(), attempts);
  }

  private void abort(Optional<Outcome.OfWrite> outcome) {
    release();
    end(outcome);
  }

  private void release() {
    others.takeLocked().forEach(hashes -> steps.finish(id, hashes, Tickets.NONE, () -> {}));
  }

  private void end(Optional<Outcome.OfWrite> outcome) {
    attempts.end(steps.keyspace(), id);
    result.accept(outcome);
  }

  /** No decision keeps values, so the home's are gone if its first answer was lost. */
  private Optional<Outcome.OfWrite> withReads(Outcome.OfTransaction judged) {
    List<Outcome> all = new ArrayList<>(judged.operations());
    List<Outcome> read = others.outcomes(all.size());
    for (int i = 0; i < all.size(); i++) {
      if (transaction.operations().get(i) instanceof Transaction.Get
          && all.get(i) instanceof Outcome.NotDone) {
        if (read.get(i) instanceof Outcome.NotDone) {
          boolean hasWritten = judged instanceof Outcome.Committed && !transaction.isReadOnly();
          return hasWritten ? Optional.of(new Outcome.Unknown()) : Optional.empty();
        }
        all.set(i, read.get(i));
      }
    }
    return Optional.of(judged.with(all));
  }
}
