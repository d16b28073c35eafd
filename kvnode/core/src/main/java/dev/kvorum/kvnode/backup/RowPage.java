package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.util.List;

/**
 * Some rows of one shard in key order. As bytes, little-endian: u8 format, u8 1 if more follow, u64
 * rows so far, their sum as text, the rows.
 *
 * @param sum of this page and all before it, which the node has computed from its engine
 * @param more whether another page follows; a page without rows may have one after it
 */
public record RowPage(List<BackupRow> rows, RowChecksum sum, boolean more) {

  /** The most that a request may ask for; a page with one large row is a little larger. */
  public static final int BYTES_MAX = 1 << 20;

  /** Comes with the rows of a restore: its bytes done and all, as 5/20. */
  public static final String PROGRESS_HEADER = "Kvorum-Progress";

  private static final byte FORMAT = 1;

  public RowPage withoutRows() {
    return new RowPage(List.of(), sum, more);
  }

  public byte[] encode() {
    var out = new WireBuffer().u8(FORMAT).u8(more ? 1 : 0).u64(sum.rows()).text(sum.hex());
    return BackupRow.encode(rows, out).done();
  }

  /** Throws {@link IllegalArgumentException} for bytes that are no page. */
  public static RowPage decode(byte[] bytes) {
    return WireBuffer.read(
        bytes,
        "a page of rows",
        FORMAT,
        in -> {
          boolean more = WireBuffer.flag(in);
          RowChecksum sum = RowChecksum.parse(in.getLong(), WireBuffer.text(in));
          return new RowPage(BackupRow.decode(in), sum, more);
        });
  }

  /** The body of a request that loads rows: u8 format, the rows. */
  public static byte[] encodeRows(List<BackupRow> rows) {
    return BackupRow.encode(rows, new WireBuffer().u8(FORMAT)).done();
  }

  /** Throws {@link IllegalArgumentException} for bytes that {@link #encodeRows} doesn't give. */
  public static List<BackupRow> decodeRows(byte[] bytes) {
    return WireBuffer.read(bytes, "rows", FORMAT, BackupRow::decode);
  }
}
