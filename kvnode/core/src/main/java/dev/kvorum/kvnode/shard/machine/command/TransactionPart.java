package dev.kvorum.kvnode.shard.machine.command;

import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The operations of a transaction that one shard has the keys of.
 *
 * @param positions the index of each operation in the transaction
 */
public record TransactionPart(List<Transaction.Op> operations, List<Integer> positions) {
  public TransactionPart {
    operations = List.copyOf(operations);
    positions = List.copyOf(positions);
    if (operations.isEmpty() || operations.size() != positions.size()) {
      throw new IllegalArgumentException(
          "a part of %d operations at %s".formatted(operations.size(), positions));
    }
  }

  public static TransactionPart whole(List<Transaction.Op> operations) {
    return new TransactionPart(operations, IntStream.range(0, operations.size()).boxed().toList());
  }

  /** Copies the outcomes of this part to their places among those of the transaction. */
  public void place(List<Outcome> own, List<Outcome> all) {
    for (int i = 0; i < own.size(); i++) {
      all.set(positions.get(i), own.get(i));
    }
  }
}
