package dev.kvorum.kvnode.log;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The first bytes of a segment, forced before any record is written after them. A segment is begun
 * only when the previous one is complete and forced, so the header proves that the previous segment
 * was complete.
 *
 * @param sequence position in the log, from 1, without gaps
 * @param generation unique for every use of a file, so that old bytes of an earlier use never
 *     validate
 * @param previousEnd offset at which the records of the previous segment end, all of them forced; 0
 *     for the first segment
 * @param capacity allocated size of the file. A shorter file was truncated, perhaps together with
 *     the marks that would reveal it. 0 in headers that were written before this field existed
 */
record SegmentHeader(long sequence, long generation, long previousEnd, long capacity) {

  static final int BYTES = 64;

  /** "KVORUMWL" as a little-endian number. */
  private static final long MAGIC = 0x4c574d55524f564bL;

  private static final int VERSION = 1;
  private static final int CRC_OFFSET = BYTES - Integer.BYTES;

  ByteBuffer encode() {
    ByteBuffer buffer = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
    buffer.putLong(MAGIC).putInt(VERSION).putInt(0);
    buffer.putLong(sequence).putLong(generation).putLong(previousEnd).putLong(capacity);
    return buffer.putInt(CRC_OFFSET, crc(buffer)).clear();
  }

  /**
   * Empty if the bytes are no valid header. Throws {@link WalDamagedException} for a newer format.
   */
  static Optional<SegmentHeader> decode(String path, ByteBuffer bytes) {
    ByteBuffer buffer = bytes.duplicate().order(ByteOrder.LITTLE_ENDIAN);
    if (buffer.remaining() < BYTES
        || buffer.getLong(0) != MAGIC
        || buffer.getInt(CRC_OFFSET) != crc(buffer)) {
      return Optional.empty();
    }
    int version = buffer.getInt(Long.BYTES);
    if (version != VERSION) {
      throw WalDamagedException.unknownFormat(path, Long.BYTES, "segment format " + version);
    }
    return Optional.of(
        new SegmentHeader(
            buffer.getLong(16), buffer.getLong(24), buffer.getLong(32), buffer.getLong(40)));
  }

  private static int crc(ByteBuffer buffer) {
    var crc = new CRC32C();
    crc.update(buffer.duplicate().clear().limit(CRC_OFFSET));
    return (int) crc.getValue();
  }
}
