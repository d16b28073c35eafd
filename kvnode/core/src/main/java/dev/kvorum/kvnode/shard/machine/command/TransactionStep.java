package dev.kvorum.kvnode.shard.machine.command;

import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A step of the two-phase commit of a transaction across shards. Each may be applied any number of
 * times, at any time.
 */
public sealed interface TransactionStep extends Proposal {
  @Override
  default int featureLevel() {
    return Command.featureLevel(operations());
  }

  /** The operations that it judges. */
  default List<Transaction.Op> operations() {
    return List.of();
  }

  @Override
  default long putCount() {
    return Command.putCount(operations());
  }

  /** Not the steps that follow a decision: they must pass a read-only shard (safety rule F7). */
  @Override
  default boolean writesKeys() {
    return operations().stream().anyMatch(Command.Write.class::isInstance);
  }

  @Override
  default List<KeyAccess> accesses() {
    return KeyAccess.of(operations());
  }

  /**
   * Judges the operations of a shard other than the home, and locks their keys.
   *
   * @param readBytesMax of the values of its gets
   * @param sparesHistory whether the limit of the history leaves out the versions that it reserves;
   *     false only in a log of 0.4.0
   */
  record Prepare(
      AttemptId attempt, List<Transaction.Op> operations, int readBytesMax, boolean sparesHistory)
      implements TransactionStep {
    public Prepare {
      operations = List.copyOf(operations);
      if (operations.isEmpty()) {
        throw new IllegalArgumentException("a part without operations");
      }
    }

    @Override
    public int hash() {
      return PartitionKey.hash(operations.getFirst().key());
    }
  }

  /**
   * Commits or fails the transaction at its home, whose own writes it applies.
   *
   * @param others the outcome of each operation of the transaction, without values; {@link
   *     Outcome#NOT_DONE} for those of the home
   * @param tickets of the locks that a commit is for
   * @param digest of the whole transaction; empty without a request id
   */
  record Decide(
      AttemptId attempt,
      TransactionPart part,
      int readBytesMax,
      List<Outcome> others,
      Tickets tickets,
      Optional<RequestId> requestId,
      byte[] digest)
      implements TransactionStep {
    public static final int DIGEST_BYTES = 16;

    public Decide {
      others = List.copyOf(others);
      if (part.positions().stream().anyMatch(isOutside(others.size()))
          || digest.length != (requestId.isPresent() ? DIGEST_BYTES : 0)) {
        throw new IllegalArgumentException("a decision that doesn't fit its transaction");
      }
    }

    private static Predicate<Integer> isOutside(int size) {
      return position -> position < 0 || position >= size;
    }

    @Override
    public int hash() {
      return attempt.homeHash();
    }

    @Override
    public List<Transaction.Op> operations() {
      return part.operations();
    }

    @Override
    public int operationCount() {
      return others.size();
    }

    /** The home may only read, and still commit the writes of the other parts. */
    @Override
    public boolean writesKeys() {
      return TransactionStep.super.writesKeys()
          || others.stream().anyMatch(Decide::isOfPreparedWrite);
    }

    private static boolean isOfPreparedWrite(Outcome outcome) {
      return outcome instanceof Outcome.OfWrite && !(outcome instanceof Outcome.PreconditionFailed);
    }
  }

  /** Drops the locks of an attempt in one shard, and applies the writes of those with a ticket. */
  record Finish(AttemptId attempt, int hash, Tickets tickets) implements TransactionStep {}

  /** Asks the home for its decision, which is to abort if there is none yet. */
  record Resolve(AttemptId attempt) implements TransactionStep {
    @Override
    public int hash() {
      return attempt.homeHash();
    }
  }

  /** Merges the fences of nodes that have left into the common fence of the shard with a hash. */
  record MergeFences(int hash, List<Long> nodes) implements TransactionStep {
    public MergeFences {
      nodes = List.copyOf(nodes);
    }
  }

  /** Drops the decisions of attempts that are finished, and raises the fences to their numbers. */
  record Forget(List<AttemptId> attempts) implements TransactionStep {
    public Forget {
      attempts = List.copyOf(attempts);
      if (attempts.isEmpty()) {
        throw new IllegalArgumentException("nothing to forget");
      }
    }

    @Override
    public int hash() {
      return attempts.getFirst().homeHash();
    }
  }
}
