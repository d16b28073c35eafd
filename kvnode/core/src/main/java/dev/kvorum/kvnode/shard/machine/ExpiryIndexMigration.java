package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.util.Optional;

/**
 * Migrates an expiry index that 0.2.0 has stored, in which a row stays until it is due. Afterwards
 * each key with a deadline has one row, and no other key has any.
 *
 * <p>The migration begins at the first {@link CommandCodec#cleanUp} in the shard's log, so all
 * replicas and replays agree on it. Each such command repairs the next rows. The child of a split
 * and a shard that has absorbed another one migrate again.
 *
 * <p>In the engine: u8 format, u32 length and the engine key of the next row, which is empty at the
 * end.
 */
final class ExpiryIndexMigration implements ShardTable {
  private static final byte FORMAT = 1;
  private static final byte[] FINISHED = {};

  private final Engine engine;
  private final ExpiryIndex index;
  private final VersionedValues values;

  /** Empty until the migration has begun. */
  private Optional<byte[]> nextRow = Optional.empty();

  ExpiryIndexMigration(Engine engine, ExpiryIndex index, VersionedValues values) {
    this.engine = engine;
    this.index = index;
    this.values = values;
  }

  @Override
  public void reload(Engine engine, HashRange own) {
    setNextRow(
        engine
            .get(EngineKeys.EXPIRY_MIGRATION)
            .map(
                bytes ->
                    WireBuffer.read(
                        bytes,
                        "the migration of an expiry index",
                        FORMAT,
                        in -> WireBuffer.bytes(in))));
  }

  boolean isFinished() {
    return nextRow.isPresent() && nextRow.get().length == 0;
  }

  /** Repairs up to so many rows of own keys. */
  void step(HashRange own, long nowMillis, int rowsMax, Batch batch) {
    if (!isFinished()) {
      byte[] next = repair(own, nowMillis, rowsMax, batch);
      batch.put(EngineKeys.EXPIRY_MIGRATION, new WireBuffer().u8(FORMAT).bytes(next).done());
      setNextRow(Optional.of(next));
    }
  }

  @Override
  public void split(HashRange kept, HashRange child, Batch batch) {}

  @Override
  public void absorb(Merge merge, Batch batch) {
    if (nextRow.isPresent()) {
      batch.delete(EngineKeys.EXPIRY_MIGRATION);
      setNextRow(Optional.empty());
    }
  }

  private byte[] repair(HashRange own, long nowMillis, int rowsMax, Batch batch) {
    var rest =
        new KeyRange(nextRow.orElse(EngineKeys.ALL_EXPIRY.start()), EngineKeys.ALL_EXPIRY.end());
    try (View view = engine.view();
        Cursor rows = view.scan(rest, Direction.FORWARD)) {
      for (int taken = 0; rows.hasNext(); ) {
        byte[] row = rows.next().key();
        if (RowKind.belongsTo(own, row)) {
          if (taken++ == rowsMax) {
            return row;
          }
          index.repair(row, nowMillis, batch);
        }
      }
      return FINISHED;
    }
  }

  private void setNextRow(Optional<byte[]> next) {
    nextRow = next;
    values.setRemovesRows(next.isPresent());
  }
}
