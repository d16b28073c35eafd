package dev.kvorum.kvnode.shard.machine.format;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * A key as a backup has it. A list of them is encoded as u32 count, and for each the key, the
 * value, u64 version and u64 end of its life.
 *
 * @param version 0 for a deletion in an increment
 * @param expiresAtMillis by the wall clock (safety rule B8), or {@link StoredValue#NEVER}
 */
public record BackupRow(byte[] key, byte[] value, long version, long expiresAtMillis) {

  private static final int FIXED_BYTES = 2 * Integer.BYTES + 2 * Long.BYTES;

  /** The end of the life of a deletion that has a version. */
  private static final long DELETED = Long.MIN_VALUE;

  /** A deletion in a salvaged leaderless replica. */
  public static BackupRow deletion(byte[] key, long version) {
    return new BackupRow(key, new byte[0], version, DELETED);
  }

  public static BackupRow deletion(byte[] key) {
    return new BackupRow(key, new byte[0], 0, StoredValue.NEVER);
  }

  public boolean isDeletion() {
    return version == 0 || expiresAtMillis == DELETED;
  }

  /** Its size when it is encoded. */
  public int bytes() {
    return FIXED_BYTES + key.length + value.length;
  }

  public static WireBuffer encode(List<BackupRow> rows, WireBuffer out) {
    out.reserve(Integer.BYTES + rows.stream().mapToInt(BackupRow::bytes).sum()).u32(rows.size());
    for (BackupRow row : rows) {
      out.bytes(row.key).bytes(row.value).u64(row.version).u64(row.expiresAtMillis);
    }
    return out;
  }

  public static List<BackupRow> decode(ByteBuffer in) {
    return WireBuffer.list(in, BackupRow::decodeOne);
  }

  private static BackupRow decodeOne(ByteBuffer in) {
    return new BackupRow(WireBuffer.bytes(in), WireBuffer.bytes(in), in.getLong(), in.getLong());
  }
}
