package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.TransactionHistory;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Makes keys, replaces their values by puts that keep the TTL, and compares the deadlines before
 * and after (safety rule A33). The puts go alone, and in transactions in one shard and across
 * shards. Some keys expire meanwhile.
 */
public final class KeptTtlClient {
  /** Outlasts a change of leader. All keys with a TTL must expire while the cluster heals. */
  private static final long LONG_TTL_MILLIS = 5_000;

  private final SimContext context;
  private final SplittableRandom random;
  private final TransactionSender sender;
  private int rounds;

  public KeptTtlClient(SimContext context, List<SimNode> nodes, SplittableRandom random) {
    this.context = context;
    this.random = random;
    sender = new TransactionSender(context, nodes, random.split());
  }

  /** Begins a round now and then, each with a key of its own. */
  public void begin() {
    if (!context.hasRequests()) {
      return;
    }
    String key = TransactionHistory.PREFIX + "-kept" + ++rounds;
    long ttlMillis =
        switch (random.nextInt(4)) {
          case 0 -> 0;
          case 1 -> LONG_TTL_MILLIS;
          default -> random.nextLong(20, 1_000);
        };
    byte[] bytes = SimClient.bytes(key);
    sender.write(
        new Command.Put(
            bytes, bytes, OptionalLong.of(ttlMillis), new Condition.Absent(), Optional.empty()),
        _ -> read(key, before -> replace(key, before)));
    context.events().after(random.nextLong(300 * MILLI), this::begin);
  }

  private void replace(String key, Outcome.Found before) {
    if (!context.hasRequests()) {
      return;
    }
    sender.write(
        keepingCommand(key, before.version()),
        outcome -> {
          Outcome ofPut =
              outcome instanceof Outcome.Committed(List<Outcome> all) ? all.getFirst() : outcome;
          context.totals().count("puts that keep a TTL: " + ofPut.getClass().getSimpleName());
          if (ofPut instanceof Outcome.Replaced) {
            read(key, after -> checkKept(key, before, after));
          } else if (ofPut instanceof Outcome.Created) {
            read(key, after -> checkMadeAnew(key, after));
          }
        });
  }

  private Command keepingCommand(String key, long version) {
    Condition condition =
        random.nextBoolean() ? Condition.ALWAYS : new Condition.VersionIs(version);
    Command.Put put =
        Command.Put.keepingTtl(
            SimClient.bytes(key), SimClient.bytes("new " + key), condition, Optional.empty());
    Optional<RequestId> id =
        random.nextInt(3) == 0
            ? Optional.of(new IdempotencyKey(SimClient.bytes(key)))
            : Optional.empty();
    var check = new Transaction.Check(SimClient.bytes(key + "-other"), new Condition.Absent());
    return switch (random.nextInt(4)) {
      case 0, 1 -> put.with(id);
      case 2 -> new Transaction(List.of(put), id);
      default -> new Transaction(List.of(put, check), id);
    };
  }

  /** An outage may bring a deadline forward, and a merge may shift it either way. */
  private void checkKept(String key, Outcome.Found before, Outcome.Found after) {
    boolean isLater =
        after.deadlineMillis().orElse(Long.MIN_VALUE)
            > before.deadlineMillis().orElse(Long.MAX_VALUE);
    SimFailure.check(
        after.ttlMillis().isPresent() == before.ttlMillis().isPresent()
            && (!isLater || context.history().hasMerged()),
        "a put that keeps the TTL leaves the deadline as it is",
        key,
        before,
        after);
    context.totals().count("kept TTLs checked");
  }

  private static void checkMadeAnew(String key, Outcome.Found after) {
    SimFailure.check(
        after.ttlMillis().isEmpty(), "a new key has no deadline of an expired one", key, after);
  }

  /** The end gets nothing if the key is gone, or the read fails. */
  private void read(String key, Consumer<Outcome.Found> end) {
    sender.ask(
        (store, deadline) ->
            store.read(
                ClusterState.DEFAULT_KEYSPACE,
                SimClient.bytes(key),
                Consistency.LINEARIZABLE,
                deadline),
        (Outcome.OfRead) new Outcome.NoLeader(),
        outcome -> {
          if (outcome instanceof Outcome.Found found) {
            end.accept(found);
          }
        });
  }
}
