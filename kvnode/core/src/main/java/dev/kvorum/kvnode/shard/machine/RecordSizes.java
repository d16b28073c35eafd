package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import java.time.Duration;

/** The sizes of the records for retries, for a node that takes a write and may have no replica. */
public final class RecordSizes {

  public static final Duration KEPT = Duration.ofMillis(DedupeTable.KEPT_MILLIS);
  public static final int SMALLEST_BYTES = DedupeTable.RECORD_BYTES;

  /** Of a shard's idempotency keys, and as much of its writers. */
  public static final long TABLE_BYTES_MAX = WriterTable.BYTES_MAX;

  private RecordSizes() {}

  /** The heap for a request with so many operations. */
  public static long bytes(RequestId id, int operations) {
    return switch (id) {
      case IdempotencyKey _ ->
          (1L + operations / DedupeRecord.OUTCOMES_PER_KEY) * DedupeTable.RECORD_BYTES;
      case WriterRequest _ -> WriterRecord.BYTES + WriterRecord.OPERATION_BYTES * operations;
    };
  }
}
