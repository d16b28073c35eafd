package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.StepCodec;

/** All that a shard keeps of transactions across shards. */
public record TransactionTables(LockTable locks, DecisionTable decisions) {
  /** Full tables refuse new transactions. After a merge they may be larger. */
  private static final long BYTES_MAX = 8 << 20;

  TransactionTables() {
    this(new LockTable(), new DecisionTable());
  }

  /** About how much a command adds to the tables; 0 for those that must never be refused. */
  static long addedBytes(byte[] command) {
    if (!StepCodec.isStep(command)) {
      return 0;
    }
    return switch (CommandCodec.decodeKeys(command)) {
      case TransactionStep.Prepare prepare ->
          command.length + (long) prepare.operations().size() * PartitionLocks.KEY_BYTES;
      case TransactionStep.Decide decide ->
          DecisionTable.BYTES + 2L * decide.others().size() * DecisionTable.ITEM_BYTES;
      default -> 0;
    };
  }

  /** Any thread. */
  public boolean isEmpty() {
    return locks.attempts().isEmpty() && decisions.decisions().isEmpty();
  }

  long heapBytes() {
    return locks.heapBytes() + decisions.heapBytes();
  }

  boolean isFull() {
    return heapBytes() >= BYTES_MAX;
  }
}
