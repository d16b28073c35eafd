package dev.kvorum.kvnode.cli.gzip;

import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.CRC32;

/**
 * Writes one member of a gzip file, for text without repeats such as base64 of random bytes. It
 * only gives frequent bytes shorter codes. The JDK's deflater can do that too, but takes several
 * times as long. Closing it leaves {@code out} open.
 */
final class HuffmanGzip extends OutputStream {

  private static final int[] HEADER = {0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff};

  /** Each block has a code of its own. */
  static final int BLOCK_BYTES = 256 << 10;

  /** Only one of so many bytes is counted. A prime, since lines have patterns. */
  private static final int STRIDE = 13;

  /** The symbols of a block are the 256 bytes and this one. */
  private static final int END_OF_BLOCK = 256;

  private final OutputStream out;
  private final CRC32 checksum = new CRC32();
  private final byte[] block = new byte[BLOCK_BYTES];

  /** No code has more than two bytes, and the rest is for the headers. */
  private final BitBuffer packed = new BitBuffer(2 * BLOCK_BYTES + 1024);

  private int blockBytes;
  private int allBytes;
  private boolean isClosed;

  HuffmanGzip(OutputStream out) {
    this.out = out;
    for (int each : HEADER) {
      packed.put(each, Byte.SIZE);
    }
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      if (blockBytes == BLOCK_BYTES) {
        putBlock(false);
        packed.moveTo(out);
      }
      int some = Math.min(length - done, BLOCK_BYTES - blockBytes);
      System.arraycopy(bytes, offset + done, block, blockBytes, some);
      blockBytes += some;
      done += some;
    }
  }

  @Override
  public void close() throws IOException {
    if (isClosed) {
      return;
    }
    isClosed = true;
    putBlock(true);
    packed.fillLastByte();
    packed.put(checksum.getValue(), Integer.SIZE);
    packed.put(Integer.toUnsignedLong(allBytes), Integer.SIZE);
    packed.moveTo(out);
  }

  private void putBlock(boolean isLast) {
    var code = HuffmanCode.of(counts());
    putBlockHeader(isLast, code);
    packed.put(code, block, blockBytes);
    packed.put(code, END_OF_BLOCK);
    checksum.update(block, 0, blockBytes);
    allBytes += blockBytes;
    blockBytes = 0;
  }

  private int[] counts() {
    int[] counts = new int[END_OF_BLOCK + 1];
    for (int at = 0; at < blockBytes; at += STRIDE) {
      counts[block[at] & 0xff]++;
    }
    return counts;
  }

  /** Lists the lengths of all codes, each as a plain number of four bits (RFC 1951, 3.2.7). */
  private void putBlockHeader(boolean isLast, HuffmanCode code) {
    packed.put(isLast ? 1 : 0, 1);
    packed.put(2, 2); // BTYPE: the block has a code of its own
    packed.put(0, 5); // HLIT: it has no symbols for the lengths of repeats
    packed.put(1, 5); // HDIST: it has two distance codes, which old programs expect
    packed.put(15, 4); // HCLEN: all 19 symbols for code lengths follow
    for (int position = 0; position < 19; position++) {
      packed.put(position < 3 ? 0 : 4, 3); // the repeat symbols 16 to 18 come first, and are unused
    }
    for (int length : code.lengths()) {
      putLength(length);
    }
    putLength(1); // of the two distances
    putLength(1);
  }

  private void putLength(int length) {
    packed.put(HuffmanCode.reversed(length, 4), 4);
  }
}
