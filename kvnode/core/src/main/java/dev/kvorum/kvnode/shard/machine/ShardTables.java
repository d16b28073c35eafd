package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.shard.machine.format.RowKind;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What a {@link KeyValueMachine} keeps in memory of each {@link RowKind}. */
record ShardTables(
    ExpiryIndexMigration expiryMigration,
    RequestTables requests,
    ChangeIndex changes,
    TransactionTables transactions,
    ShardTime time) {
  /** In the order of their kinds. */
  List<ShardTable> all() {
    return Stream.of(RowKind.values()).flatMap(kind -> tableOf(kind).stream()).toList();
  }

  private Optional<ShardTable> tableOf(RowKind kind) {
    return switch (kind) {
      case VALUE, EXPIRY, CHANGED_VALUE, STAGED -> Optional.empty(); // only the engine has these
      case STATE -> Optional.of(expiryMigration); // the machine itself keeps the rest of the state
      case IDEMPOTENCY_KEY -> Optional.of(requests.keys());
      case CHANGE -> Optional.of(changes); // only the watermarks of the history
      case WRITER -> Optional.of(requests.writers());
      case LOCKS -> Optional.of(transactions.locks());
      case DECISION -> Optional.of(transactions.decisions());
      case FENCE -> Optional.of(transactions.decisions().fences());
      case TIME -> Optional.of(time);
    };
  }
}
