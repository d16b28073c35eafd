package dev.kvorum.kvnode.cli.gzip;

import java.util.Arrays;
import java.util.Comparator;
import java.util.PriorityQueue;

/**
 * Has a code for each symbol, also for one that was not counted, and short ones for frequent
 * symbols.
 *
 * @param codes their bits in the order of the output, beginning with the lowest
 */
record HuffmanCode(int[] lengths, int[] codes) {

  private static final int LENGTH_MAX = 15;

  /** A smaller sum of counts would give the symbols that were not counted too much room. */
  private static final int TOTAL_MIN = 1 << LENGTH_MAX - 3;

  static HuffmanCode of(int[] counts) {
    int[] lengths = lengthsFor(counts);
    int[] codes = new int[lengths.length];
    int next = 0; // the format counts codes up: by their length, and then by their symbol
    for (int length = 1; length <= LENGTH_MAX; length++, next <<= 1) {
      for (int symbol = 0; symbol < lengths.length; symbol++) {
        if (lengths[symbol] == length) {
          codes[symbol] = reversed(next++, length);
        }
      }
    }
    return new HuffmanCode(lengths, codes);
  }

  /** A code is written from its highest bit on, unlike all other numbers. */
  static int reversed(int code, int length) {
    return Integer.reverse(code) >>> Integer.SIZE - length;
  }

  /**
   * Starts with lengths that are one to three bits too long. It then shortens the codes that save
   * the most bits, until every sequence of bits begins with a code. Decoders reject an incomplete
   * code.
   */
  private static int[] lengthsFor(int[] counts) {
    int totalBits = bitsOf(Math.max(Arrays.stream(counts).sum(), TOTAL_MIN));
    int[] lengths = new int[counts.length];
    var best =
        new PriorityQueue<Integer>(
            Comparator.comparingInt(symbol -> -(counts[symbol] << lengths[symbol])));
    int room = roomOf(0);
    for (int symbol = 0; symbol < counts.length; symbol++) {
      lengths[symbol] = Math.min(totalBits - bitsOf(counts[symbol]) + 2, LENGTH_MAX);
      room -= roomOf(lengths[symbol]);
      best.add(symbol);
    }
    while (room > 0) {
      int symbol = best.remove();
      if (roomOf(lengths[symbol]) <= room) { // a code that is one bit shorter takes twice the room
        room -= roomOf(lengths[symbol]--);
        best.add(symbol);
      }
    }
    return lengths;
  }

  /** The number of the longest codes that would begin with a code of this length. */
  private static int roomOf(int length) {
    return 1 << LENGTH_MAX - length;
  }

  private static int bitsOf(int number) {
    return Integer.SIZE - Integer.numberOfLeadingZeros(number);
  }
}
