package dev.kvorum.kvnode.cli.gzip;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Collects numbers of any length, and fills each byte from its lowest bit on. */
final class BitBuffer {

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final byte[] bytes;
  private int bitCount;

  /** The bits of the last byte, while that is not full. */
  private long lastBits;

  BitBuffer(int bytesMax) {
    bytes = new byte[bytesMax + Long.BYTES];
  }

  /**
   * @param length up to 56 bits
   */
  void put(long number, int length) {
    long bits = lastBits | number << (bitCount & 7);
    LONGS.set(bytes, bitCount >>> 3, bits);
    lastBits = bits >>> ((bitCount & 7) + length & ~7);
    bitCount += length;
  }

  void put(HuffmanCode code, int symbol) {
    put(code.codes()[symbol], code.lengths()[symbol]);
  }

  /**
   * Puts the codes of the first bytes of a text. It takes three at a time, and keeps its state in
   * local variables, which is twice as fast as single calls.
   */
  void put(HuffmanCode code, byte[] text, int end) {
    int[] codes = code.codes();
    int[] lengths = code.lengths();
    int count = bitCount;
    long bits = lastBits;
    int at = 0;
    for (; at < end - 2; at += 3) {
      int first = text[at] & 0xff;
      int second = text[at + 1] & 0xff;
      int third = text[at + 2] & 0xff;
      long lastTwo = codes[second] | (long) codes[third] << lengths[second];
      int length = lengths[first] + lengths[second] + lengths[third];
      bits |= (codes[first] | lastTwo << lengths[first]) << (count & 7);
      LONGS.set(bytes, count >>> 3, bits);
      bits >>>= (count & 7) + length & ~7;
      count += length;
    }
    bitCount = count;
    lastBits = bits;
    for (; at < end; at++) {
      put(code, text[at] & 0xff);
    }
  }

  void fillLastByte() {
    put(0, -bitCount & 7);
  }

  /** Keeps the bits that fill no byte yet. */
  void moveTo(OutputStream out) throws IOException {
    out.write(bytes, 0, bitCount >>> 3);
    bitCount &= 7;
  }
}
