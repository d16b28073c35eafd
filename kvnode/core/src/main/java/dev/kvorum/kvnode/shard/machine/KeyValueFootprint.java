package dev.kvorum.kvnode.shard.machine;

import java.util.Optional;

/** The footprint of a {@link KeyValueMachine}. */
record KeyValueFootprint(DedupeTable table) implements Footprint {
  @Override
  public long addedRowBytes(byte[] command) {
    long rows = CommandCodec.putCount(command);
    boolean addsNothing =
        rows == 0 || CommandCodec.idempotencyKeyOf(command).filter(this::isKnown).isPresent();
    return addsNothing ? 0 : command.length + rows * ROW_BYTES;
  }

  @Override
  public long idempotencyBytes() {
    return table.heapBytes();
  }

  @Override
  public long addedIdempotencyBytes(byte[] command) {
    Optional<IdempotencyKey> key = CommandCodec.idempotencyKeyOf(command);
    return key.isEmpty() || isKnown(key.get()) ? 0 : DedupeTable.RECORD_BYTES;
  }

  @Override
  public boolean hasExpiredRecords(long stampMillis) {
    return table.nextExpiryMillis() <= stampMillis;
  }

  private boolean isKnown(IdempotencyKey key) {
    return !table.find(key).isEmpty();
  }
}
