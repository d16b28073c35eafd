package dev.kvorum.kvnode.cli.bulk;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Lines that go to the store in one request.
 *
 * @param body a JSON object in each line
 * @param offsets where each line begins in the body, and where the last one ends
 * @param numbers of the lines in the file
 */
record ImportBatch(byte[] body, int[] offsets, long[] numbers) {

  int size() {
    return numbers.length;
  }

  long number(int index) {
    return numbers[index];
  }

  /** The body of a request with the lines from this one on. */
  byte[] bodyFrom(int index) {
    return index == 0 ? body : Arrays.copyOfRange(body, offsets[index], body.length);
  }

  /** The JSON object of a line. */
  String text(int index) {
    int begin = offsets[index];
    return new String(body, begin, offsets[index + 1] - begin, StandardCharsets.UTF_8).strip();
  }
}
