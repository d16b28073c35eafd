package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.TransactionHistory;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/** Lets a touch race with a transaction that checks the key's deadline (safety rule T15). */
record DeadlineClient(SimContext context, TransactionSender sender, SplittableRandom random) {
  private static final long TTL_MILLIS = 1_000;

  /** Only some seeds have it: the others keep their runs, which find rare mutants. */
  static boolean isIn(Scenario scenario) {
    return scenario.streams().kind() == Scenario.Kind.TRANSACTED
        && scenario.streams().seed() % 8 == 6;
  }

  void goOn(int round) {
    if (context.hasRequests()) {
      new Race(this, TransactionHistory.PREFIX + "-deadline" + round).begin();
      context.events().after(random.nextLong(200 * MILLI), () -> goOn(round + 1));
    }
  }

  /** The transaction writes a mark. If it commits, it precedes the touch and all later reads. */
  private static final class Race {
    private final DeadlineClient client;
    private final byte[] key;
    private final String mark;
    private boolean isTouchSent;
    private boolean isCommitted;
    private boolean isMarkMissedAfterTouch;

    Race(DeadlineClient client, String name) {
      this.client = client;
      key = SimClient.bytes(name);
      mark = name + "-mark";
    }

    void begin() {
      var ttl = OptionalLong.of(client.random.nextBoolean() ? 0 : TTL_MILLIS);
      client.sender.write(
          new Command.Put(key, key, ttl, new Condition.Absent(), Optional.empty()), _ -> read());
    }

    private void read() {
      client.sender.ask(
          (store, deadline) ->
              store.read(ClusterState.DEFAULT_KEYSPACE, key, Consistency.LINEARIZABLE, deadline),
          (Outcome.OfRead) new Outcome.NoLeader(),
          outcome -> {
            if (outcome instanceof Outcome.Found found
                && found.ttlMillis().isPresent() == found.deadlineMillis().isPresent()
                && client.context.hasRequests()) {
              client.context.events().after(client.random.nextLong(5 * MILLI), () -> commit(found));
              client.context.events().after(client.random.nextLong(20 * MILLI), this::touch);
            }
          });
    }

    private void commit(Outcome.Found found) {
      var untouched =
          new Condition.Untouched(
              found.version(), found.deadlineMillis().orElse(StoredValue.NEVER));
      var put = new Command.Put(SimClient.bytes(mark), key, Condition.ALWAYS, Optional.empty());
      client.sender.write(
          new Transaction(List.of(new Transaction.Check(key, untouched), put), Optional.empty()),
          outcome -> {
            client
                .context
                .totals()
                .count("checks of deadlines: " + outcome.getClass().getSimpleName());
            boolean hasOtherDeadline =
                outcome instanceof Outcome.NotCommitted(List<Outcome> steps)
                    && steps.contains(
                        new Outcome.PreconditionFailed(OptionalLong.of(found.version())));
            SimFailure.check(
                isTouchSent || client.context.history().hasMerged() || !hasOtherDeadline,
                "a deadline stays until a touch or a merge",
                mark);
            isCommitted = outcome instanceof Outcome.Committed;
            check();
          });
    }

    private void touch() {
      isTouchSent = true;
      client.sender.write(
          new Command.Touch(key, 2 * TTL_MILLIS, Condition.ALWAYS, Optional.empty()),
          outcome -> {
            if (outcome instanceof Outcome.Replaced) {
              client.sender.get(
                  mark,
                  seen -> {
                    isMarkMissedAfterTouch = seen.etag() == 0;
                    check();
                  });
            }
          });
    }

    private void check() {
      SimFailure.check(
          !(isCommitted && isMarkMissedAfterTouch),
          "no commit follows a change of its deadline",
          mark);
    }
  }
}
