package dev.kvorum.kvnode.shard.machine.command;

import dev.kvorum.kvnode.meta.PartitionKey;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads and writes in one partition that take effect together or not at all. Reads and conditions
 * are about the keys as they were before the first write.
 *
 * @param operations each key is written at most once
 */
public record Transaction(List<Op> operations, Optional<RequestId> requestId) implements Command {

  public static final int OPERATIONS_MAX = 512;

  /** A {@link Command.Write} without a request id, a read or a check. */
  public sealed interface Op permits Command.Write, Get, Check {
    byte[] key();
  }

  public record Get(byte[] key) implements Op {}

  /** Judges a condition and changes nothing. */
  public record Check(byte[] key, Condition condition) implements Op {}

  /** Why operations can't form a transaction. */
  public enum Conflict {
    OTHER_PARTITION,
    WRITTEN_TWICE
  }

  /** Operations can't form a transaction. */
  public static final class ConflictException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final Conflict conflict;
    private final int operation;

    private ConflictException(Conflict conflict, int operation) {
      super("operation %d of a transaction: %s".formatted(operation, conflict));
      this.conflict = conflict;
      this.operation = operation;
    }

    public Conflict conflict() {
      return conflict;
    }

    /** The index of the first operation that doesn't fit those before it. */
    public int operation() {
      return operation;
    }
  }

  /** Throws {@link ConflictException}. */
  public Transaction {
    operations = List.copyOf(operations);
    if (operations.isEmpty() || operations.size() > OPERATIONS_MAX) {
      throw new IllegalArgumentException("a transaction of " + operations.size() + " operations");
    }
    int partition = PartitionKey.hash(operations.getFirst().key());
    Set<ByteBuffer> written = new HashSet<>();
    for (int i = 0; i < operations.size(); i++) {
      Op operation = operations.get(i);
      if (PartitionKey.hash(operation.key()) != partition) {
        throw new ConflictException(Conflict.OTHER_PARTITION, i);
      }
      if (operation instanceof Command.Write && !written.add(ByteBuffer.wrap(operation.key()))) {
        throw new ConflictException(Conflict.WRITTEN_TWICE, i);
      }
    }
  }

  @Override
  public byte[] key() {
    return operations.getFirst().key();
  }

  /** Not if it reads: a repeat after its own writes would find what they have left. */
  @Override
  public boolean isRepeatable() {
    return requestId.isPresent() && !hasReads();
  }

  public boolean hasReads() {
    return operations.stream().anyMatch(Get.class::isInstance);
  }
}
