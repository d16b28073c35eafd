package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.format.AttemptCodec;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.util.List;

/**
 * The locks of one attempt in one partition: a row of the engine, which follows its hash through
 * splits and merges. Little-endian: u8 format, the attempt, u32 hash, u64 ticket, the keys.
 */
public record PartitionLocks(AttemptId attempt, int hash, long ticket, List<LockedKey> keys) {
  private static final byte FORMAT = 1;

  /** The heap of a lock, without its key and value. */
  static final int KEY_BYTES = 400;

  public byte[] engineKey() {
    return EngineKeys.locks(hash, attempt);
  }

  public boolean hasWrites() {
    return keys.stream().anyMatch(LockedKey::isWrite);
  }

  public long heapBytes() {
    long bytes = 0;
    for (LockedKey each : keys) {
      bytes += KEY_BYTES + each.key().length + each.value().length;
    }
    return bytes;
  }

  public byte[] encode() {
    WireBuffer out = AttemptCodec.attempt(attempt, new WireBuffer().u8(FORMAT));
    out.u32(hash).u64(ticket).u32(keys.size());
    keys.forEach(key -> key.encode(out));
    return out.done();
  }

  public static PartitionLocks decode(byte[] bytes) {
    return WireBuffer.read(
        bytes,
        "a lock",
        FORMAT,
        in ->
            new PartitionLocks(
                AttemptCodec.attempt(in),
                in.getInt(),
                in.getLong(),
                WireBuffer.list(in, LockedKey::decode)));
  }
}
