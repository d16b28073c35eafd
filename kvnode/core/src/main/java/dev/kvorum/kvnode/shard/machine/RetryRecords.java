package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.command.WriterId;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The records of idempotency keys and writers on their way from a source to its standby (safety
 * rule F9). Each travels as a {@link BackupRow} with its engine key. Its stamp counts from the
 * moment of the cut, so it keeps its age whatever the times of the two shards are.
 */
public final class RetryRecords {
  private RetryRecords() {}

  /** The rows that a shard has of these records, in the order of their keys. */
  public static List<KeyRange> rangesOf(HashRange shard) {
    return List.of(RowKind.IDEMPOTENCY_KEY.keysOf(shard), RowKind.WRITER.keysOf(shard));
  }

  /**
   * @param stampMillis the time of the shard that has the row
   */
  public static BackupRow export(KeyValue row, long stampMillis) {
    byte[] record =
        isOfWriter(row.key())
            ? WriterRecord.decode(row.value()).later(-stampMillis).encode()
            : DedupeRecord.decode(row.value()).later(-stampMillis).encode();
    return new BackupRow(row.key(), record, 1, StoredValue.NEVER);
  }

  /**
   * The hashes whose shards need a record. A writer's late copy may be for any key (safety rule
   * A18). Throws {@link IllegalArgumentException} for a row that {@link #export} doesn't give.
   *
   * @param source the hashes of the shard that has exported it
   */
  public static HashRange hashesOf(BackupRow record, HashRange source) {
    byte[] key = record.key();
    if (isOfWriter(key) && key.length == EngineKeys.writer(0, new WriterId(0, 0)).length) {
      var _ = WriterRecord.decode(record.value());
      return source;
    }
    if (RowKind.of(key) == RowKind.IDEMPOTENCY_KEY && key.length > 1 + Integer.BYTES) {
      long hash = Integer.toUnsignedLong(DedupeRecord.decode(record.value()).partition());
      return new HashRange(hash, hash + 1);
    }
    throw new IllegalArgumentException("a row is no record of a retry");
  }

  /** Adds records to the tables of a shard whose time is this stamp. */
  static void store(List<BackupRow> records, RequestTables tables, long stampMillis, Batch batch) {
    Map<WriterId, WriterRecord> writers = new LinkedHashMap<>();
    List<DedupeTable.Known> keys = new ArrayList<>();
    for (BackupRow row : records) {
      if (isOfWriter(row.key())) {
        writers.put(
            EngineKeys.writerOf(row.key()), WriterRecord.decode(row.value()).later(stampMillis));
      } else {
        keys.add(
            new DedupeTable.Known(
                EngineKeys.idempotencyKeyOf(row.key()),
                DedupeRecord.decode(row.value()).later(stampMillis)));
      }
    }
    tables.writers().join(writers, batch);
    tables.keys().replace(keys, batch);
  }

  private static boolean isOfWriter(byte[] engineKey) {
    return RowKind.of(engineKey) == RowKind.WRITER;
  }
}
