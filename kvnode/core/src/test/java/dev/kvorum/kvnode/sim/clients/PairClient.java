package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.TransactionHistory;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Writes the same number to some keys of a keyspace whose name changes hands, and checks that no
 * keyspace gets only a part of that (safety rule T12).
 */
record PairClient(SimContext context, WriteSender sender, SplittableRandom random) {
  private static final int KEYS = 4;

  void goOn() {
    if (!context.hasRequests()) {
      return;
    }
    String prefix = TransactionHistory.PREFIX + "-pair" + random.nextInt(16);
    byte[] value = SimClient.bytes(Long.toString(context.now()));
    List<byte[]> keys =
        IntStream.range(0, KEYS).mapToObj(i -> SimClient.bytes(prefix + "/" + i)).toList();
    if (random.nextBoolean()) {
      send(keys, key -> new Command.Put(key, value, Condition.ALWAYS, Optional.empty()), _ -> {});
    } else {
      send(keys, Transaction.Get::new, PairClient::check);
    }
    context.events().after(random.nextLong(40 * MILLI), this::goOn);
  }

  private void send(
      List<byte[]> keys,
      Function<byte[], Transaction.Op> operation,
      Consumer<Outcome.OfWrite> end) {
    sender.write(new Transaction(keys.stream().map(operation).toList(), Optional.empty()), end);
  }

  private static void check(Outcome.OfWrite outcome) {
    if (outcome instanceof Outcome.Committed(List<Outcome> found)) {
      List<String> values =
          found.stream().map(each -> TransactionSender.seen(each).value()).toList();
      SimFailure.check(
          Set.copyOf(values).size() == 1, "a keyspace has a transaction whole", values);
    }
  }
}
