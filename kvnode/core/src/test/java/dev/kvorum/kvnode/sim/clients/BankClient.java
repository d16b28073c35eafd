package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriterId;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.checkers.TransactionHistory;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/**
 * Moves amounts between accounts as a writer of the Java client or without one, and reads all
 * accounts at once.
 */
final class BankClient {
  static final int COUNT = 3;

  private final SimContext context;
  private final List<SimNode> nodes;
  private final SplittableRandom random;
  private final WriterId writer;
  private long sequence;

  BankClient(int number, SimContext context, List<SimNode> nodes, SplittableRandom random) {
    this.context = context;
    this.nodes = nodes;
    this.random = random;
    writer = new WriterId(random.nextLong(), number);
  }

  void goOn() {
    if (context.hasRequests()) {
      context.events().after(random.nextLong(200 * MILLI), this::call);
    }
  }

  private void call() {
    if (random.nextInt(3) == 0) {
      new TransactionSender(context, nodes, random)
          .read(
              TransactionHistory.ACCOUNTS,
              found -> context.history().keys().transactions().checkSum("a transaction", found));
    }
    List<String> accounts = new ArrayList<>(TransactionHistory.ACCOUNTS);
    Collections.shuffle(accounts, random);
    var request = new WriterRequest(writer, ++sequence);
    long amount = random.nextLong(1, 1000);
    var transfer =
        new Transaction(
            List.of(
                add(accounts.get(0), -2 * amount),
                add(accounts.get(1), amount),
                add(accounts.get(2), amount)),
            Optional.empty());
    if (random.nextBoolean()) { // no request table makes up for a step that is applied twice
      new TransactionSender(context, nodes, random).write(transfer, _ -> {});
      goOn();
      return;
    }
    new WriterCall(
            context, nodes, random, ClusterState.DEFAULT_KEYSPACE, request, List.of(transfer))
        .begin(this::goOn);
  }

  /** {@link WriterHistory} knows a call by its upper bound. */
  private Command.Add add(String account, long by) {
    long max = Long.MAX_VALUE - (sequence * COUNT + writer.low());
    return new Command.Add(
        SimClient.bytes(account),
        by,
        Long.MIN_VALUE,
        max,
        OptionalLong.empty(),
        false,
        Condition.ALWAYS,
        Optional.empty());
  }
}
