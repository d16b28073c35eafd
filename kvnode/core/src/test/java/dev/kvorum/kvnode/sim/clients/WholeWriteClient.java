package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.TransactionHistory;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Writes the same number to some keys of a keyspace whose name changes hands, and checks that no
 * keyspace gets only a part of that (safety rule T12).
 */
public record WholeWriteClient(TransactionSender sender, String keyspace) {
  static final int COUNT = 4;

  private static final String PREFIX = TransactionHistory.PREFIX + "-whole";
  private static final int KEYS = 4;

  public static boolean isOwn(TransactionStep step) {
    return new String(step.operations().getFirst().key(), StandardCharsets.UTF_8)
        .startsWith(PREFIX);
  }

  void goOn() {
    SimContext context = sender.context();
    if (!context.hasRequests()) {
      return;
    }
    String prefix = PREFIX + sender.random().nextInt(4);
    byte[] value = SimClient.bytes(Long.toString(context.now()));
    List<byte[]> keys =
        IntStream.range(0, KEYS).mapToObj(i -> SimClient.bytes(prefix + "/" + i)).toList();
    send(
        keys,
        key -> new Command.Put(key, value, Condition.ALWAYS, Optional.empty()),
        _ -> {
          send(keys, Transaction.Get::new, WholeWriteClient::check);
          context.events().after(sender.random().nextLong(400 * MILLI), this::goOn);
        });
  }

  private void send(
      List<byte[]> keys,
      Function<byte[], Transaction.Op> operation,
      Consumer<Outcome.OfWrite> end) {
    var transaction = new Transaction(keys.stream().map(operation).toList(), Optional.empty());
    sender.ask(
        (store, deadline) -> store.write(keyspace, transaction, deadline),
        new Outcome.Unknown(),
        end);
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
