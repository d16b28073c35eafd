package dev.kvorum.kvnode.shard.machine.command;

import java.util.List;
import java.util.Optional;

/** The content of a log entry that reads, writes or locks keys. */
public sealed interface Proposal permits Command, TransactionStep {
  /** The hash that decides which shard applies it. */
  int hash();

  default Optional<RequestId> requestId() {
    return Optional.empty();
  }

  /** The feature level from which on all nodes know it. */
  int featureLevel();

  /** How many values it may store. */
  long putCount();

  /** How many outcomes a shard keeps for it if it has a request id. */
  default int operationCount() {
    return 1;
  }

  /** Whether it may put, delete or touch a key, or commit such a write. */
  default boolean writesKeys() {
    return true;
  }

  /** The keys that it uses, which no transaction may have locked. */
  List<KeyAccess> accesses();
}
