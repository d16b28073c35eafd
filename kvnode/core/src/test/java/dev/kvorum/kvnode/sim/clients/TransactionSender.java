package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.LockPatience;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.ReadGroup;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.TransactionHistory.Seen;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Sends the requests of a client of transactions, with timeouts from very short to very long. */
record TransactionSender(SimContext context, List<SimNode> nodes, SplittableRandom random) {
  /** A request has its outcome, or no answer in time. */
  <T> void ask(BiFunction<KeyValueStore, Long, T> request, T unanswered, Consumer<T> end) {
    long timeoutNanos =
        switch (random.nextInt(8)) {
          case 0 -> random.nextLong(5 * MILLI, 100 * MILLI);
          case 1, 2, 3 -> context.hasRequests() ? 12 * SECOND : SimClient.DEADLINE_NANOS;
          default -> SimClient.DEADLINE_NANOS;
        };
    boolean[] ended = {false};
    Consumer<T> once =
        result -> {
          if (!ended[0]) {
            ended[0] = true;
            end.accept(result);
          }
        };
    context.events().after(timeoutNanos + SECOND, () -> once.accept(unanswered));
    List<SimNode> running = SimNode.thoseUp(nodes);
    if (!running.isEmpty()) {
      SimNode node = running.get(random.nextInt(running.size()));
      context.heldRequests().hold(Math.max(0, timeoutNanos - 3 * SECOND));
      node.serve(
          store -> {
            T result = request.apply(store, node.clock().nanos() + timeoutNanos);
            node.after(node.shortly(), () -> once.accept(result));
          });
    }
  }

  void write(Command command, Consumer<Outcome.OfWrite> end) {
    ask(
        (store, deadline) ->
            patienceFor(command, deadline)
                .during(() -> store.write(ClusterState.DEFAULT_KEYSPACE, command, deadline)),
        new Outcome.Unknown(),
        end);
  }

  /** Half of the plain writes wait as joined calls do. The bits of the deadline serve as a coin. */
  private static LockPatience patienceFor(Command command, long deadlineNanos) {
    return command instanceof Command.Write && Long.bitCount(deadlineNanos) % 2 == 0
        ? LockPatience.SHORT
        : LockPatience.UNTIL_DEADLINE;
  }

  /** Reads keys in one transaction; the end gets nothing if that fails. */
  void read(List<String> keys, Consumer<Map<String, Seen>> end) {
    List<Transaction.Op> gets =
        keys.stream()
            .<Transaction.Op>map(key -> new Transaction.Get(SimClient.bytes(key)))
            .toList();
    write(
        new Transaction(gets, Optional.empty()),
        outcome -> {
          if (outcome instanceof Outcome.Committed(List<Outcome> found)) {
            Map<String, Seen> seen = new HashMap<>();
            IntStream.range(0, keys.size()).forEach(i -> seen.put(keys.get(i), seen(found.get(i))));
            end.accept(seen);
          }
        });
  }

  /** A linearizable get; the end gets nothing if that fails. */
  void get(String key, Consumer<Seen> end) {
    boolean isGroup = random.nextInt(4) == 0;
    Consistency consistency =
        random.nextInt(4) == 0 ? new Consistency.Lease() : Consistency.LINEARIZABLE;
    byte[] bytes = SimClient.bytes(key);
    ask(
        (store, deadline) ->
            isGroup && store.groupOf(ClusterState.DEFAULT_KEYSPACE, bytes).isPresent()
                ? store
                    .readGroup(ClusterState.DEFAULT_KEYSPACE, ReadGroup.of(bytes), deadline)
                    .getFirst()
                : store.read(ClusterState.DEFAULT_KEYSPACE, bytes, consistency, deadline),
        (Outcome.OfRead) new Outcome.NoLeader(),
        outcome -> {
          if (!(outcome instanceof Outcome.Refusal)) {
            end.accept(seen(outcome));
          }
        });
  }

  static Seen seen(Outcome read) {
    return switch (read) {
      case Outcome.Found found -> Seen.of(found.value(), found.version());
      case Outcome.Missing _ -> Seen.MISSING;
      default -> throw new SimFailure("a get ends like this: " + read);
    };
  }
}
