package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Some rows of a leaderless keyspace in key order. As bytes, little-endian: u8 format, the key at
 * which the next page begins or an empty one, u64 rows, their sum as text, the rows.
 *
 * @param sum of this page alone, which the node has computed: no node remembers a reader
 * @param next empty after the last page; a page without rows may have one after it
 */
public record LeaderlessPage(List<BackupRow> rows, RowChecksum sum, Optional<byte[]> next) {

  private static final byte FORMAT = 1;

  /**
   * @param from the first key; empty for the first page
   * @param bytesMax of keys and values together, which the last row may exceed
   * @param sumOnly whether the rows are left out
   */
  public record Request(long keyspace, byte[] from, int bytesMax, boolean sumOnly) {}

  public byte[] encode() {
    var out =
        new WireBuffer().u8(FORMAT).bytes(next.orElse(new byte[0])).u64(sum.rows()).text(sum.hex());
    return BackupRow.encode(rows, out).done();
  }

  /** Throws {@link IllegalArgumentException} for bytes that are no page. */
  public static LeaderlessPage decode(byte[] bytes) {
    return WireBuffer.read(
        bytes,
        "a page of leaderless rows",
        FORMAT,
        in -> {
          Optional<byte[]> next = Optional.of(WireBuffer.bytes(in)).filter(key -> key.length > 0);
          RowChecksum sum = RowChecksum.parse(in.getLong(), WireBuffer.text(in));
          return new LeaderlessPage(BackupRow.decode(in), sum, next);
        });
  }
}
