package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.HashedKey;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.entry.DeleteKeys;
import dev.kvorum.kvnode.shard.machine.format.Counters;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Carries out a {@link DeleteKeys}, which is a batch of its own. Rows of other shards don't count
 * towards its limits, because their number differs between replicas.
 *
 * @param own the hashes that the shard serves
 * @param counters after the entry's stamp
 */
record RangeProcessor(
    Engine engine, VersionedValues values, LockTable locks, HashRange own, Counters counters) {

  /** A command ends when it has read keys and values of this size. */
  private static final int READ_BYTES_MAX = 4 << 20;

  Outcome.OfWrite apply(DeleteKeys command, Batch batch) {
    if (command.hashes().from() < own.from() || command.hashes().to() > own.to()) {
      return new Outcome.PartlyOwned(own);
    }
    // A prepared write has its version already, which may be below that of a later deletion.
    if (!locks.isEmpty() && !locks.holders(command.range()).isEmpty()) {
      return new Outcome.Locked();
    }
    return command.rowsMax() == 0
        ? new Outcome.KeysDeleted(
            0, counters.version(), Optional.of(new HashedKey(command.range().start())))
        : delete(command, batch);
  }

  private Outcome.KeysDeleted delete(DeleteKeys command, Batch batch) {
    List<KeyValue> deleted = new ArrayList<>();
    Optional<HashedKey> next = Optional.empty();
    try (View view = engine.view();
        Cursor rows = view.scan(EngineKeys.data(command.range()), Direction.FORWARD)) {
      long bytes = 0;
      for (int seen = 0; rows.hasNext(); ) {
        KeyValue row = rows.next();
        byte[] key = EngineKeys.userKeyOf(row.key());
        if (!command.hashes().contains(PartitionKey.hash(key))) {
          continue;
        }
        if (seen++ == command.rowsMax() || bytes >= READ_BYTES_MAX) {
          next = Optional.of(new HashedKey(key));
          break;
        }
        bytes += key.length + row.value().length;
        if (isCovered(row.value(), command) && !values.isExpired(key, row.value(), nowMillis())) {
          deleted.add(new KeyValue(key, row.value()));
        }
      }
    }
    values.deleteStored(deleted, nowMillis(), batch);
    return new Outcome.KeysDeleted(deleted.size(), command.upToVersion(), next);
  }

  private static boolean isCovered(byte[] stored, DeleteKeys command) {
    return StoredValue.versionOf(stored) <= command.upToVersion();
  }

  private long nowMillis() {
    return counters.stampMillis();
  }
}
