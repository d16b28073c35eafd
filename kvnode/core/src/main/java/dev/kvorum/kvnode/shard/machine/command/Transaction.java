package dev.kvorum.kvnode.shard.machine.command;

import dev.kvorum.kvnode.engine.HashedKey;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads and writes that take effect together or not at all. Reads and conditions are about the keys
 * as they were before the first write.
 *
 * @param operations each key is written at most once
 */
public record Transaction(List<Op> operations, Optional<RequestId> requestId) implements Command {

  public static final int OPERATIONS_MAX = 512;

  /**
   * For the values that the keys in one shard have before the transaction, and for those of all its
   * gets: one of the largest, with its version and deadline. Otherwise a small command makes all
   * replicas rewrite more than their memory.
   */
  public static final int VALUE_BYTES_MAX = (1 << 20) + (16 << 10);

  /** A {@link Command.Write} without a request id, a read or a check. */
  public sealed interface Op permits Command.Write, Get, Check {
    byte[] key();

    default Condition condition() {
      return Condition.ALWAYS;
    }

    default int valueBytes() {
      return this instanceof Command.Put put ? put.value().length : 0;
    }

    default boolean checksDeadline() {
      return condition() instanceof Condition.Untouched;
    }
  }

  public record Get(byte[] key) implements Op {}

  /** Judges a condition and changes nothing. */
  public record Check(byte[] key, Condition condition) implements Op {}

  /** A transaction would write a key twice. */
  public static final class WrittenTwiceException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;
    private final int operation;

    private WrittenTwiceException(int operation) {
      super("operation %d of a transaction writes a key again".formatted(operation));
      this.operation = operation;
    }

    /** The index of the second write. */
    public int operation() {
      return operation;
    }
  }

  /** Throws {@link WrittenTwiceException}. */
  public Transaction {
    operations = List.copyOf(operations);
    if (operations.isEmpty() || operations.size() > OPERATIONS_MAX) {
      throw new IllegalArgumentException("a transaction of " + operations.size() + " operations");
    }

    Set<HashedKey> written = HashSet.newHashSet(operations.size());
    for (int i = 0; i < operations.size(); i++) {
      Op operation = operations.get(i);

      if (operation instanceof Command.Write && !written.add(new HashedKey(operation.key()))) {
        throw new WrittenTwiceException(i);
      }
    }
  }

  /** The first key with the highest hash, so that each repeat reaches the same shard. */
  @Override
  public byte[] key() {
    byte[] highest = operations.getFirst().key();
    int highestHash = 0;
    for (Op operation : operations) {
      int hash = PartitionKey.hash(operation.key());
      if (Integer.compareUnsigned(hash, highestHash) > 0) {
        highest = operation.key();
        highestHash = hash;
      }
    }
    return highest;
  }

  @Override
  public int operationCount() {
    return operations.size();
  }

  public boolean isInOnePartition() {

    int first = PartitionKey.hash(operations.getFirst().key());
    for (int i = 1; i < operations.size(); i++) {
      if (PartitionKey.hash(operations.get(i).key()) != first) {
        return false;
      }
    }
    return true;
  }

  /** Not if it has gets: a repeat after its own writes would find what they have left. */
  @Override
  public boolean isRepeatable() {
    return !hasReads() && (requestId.isPresent() || isReadOnly());
  }

  public boolean isReadOnly() {
    return operations.stream().noneMatch(Command.Write.class::isInstance);
  }

  @Override
  public boolean writesKeys() {
    return !isReadOnly();
  }

  /** One that only reads needs no request id, and so leaves no record. */
  public Transaction withoutNeedlessId() {
    return requestId.isPresent() && isReadOnly()
        ? new Transaction(operations, Optional.empty())
        : this;
  }

  public boolean hasReads() {
    return operations.stream().anyMatch(Get.class::isInstance);
  }
}
