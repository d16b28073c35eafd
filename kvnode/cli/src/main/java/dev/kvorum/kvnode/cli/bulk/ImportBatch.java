package dev.kvorum.kvnode.cli.bulk;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Lines that one connection writes: in one request, or in several with a writer.
 *
 * @param body a JSON object in each line
 * @param offsets where each line begins in the body, and where the last one ends
 * @param numbers of the lines in the file
 * @param keyHashes of the lines' keys
 */
record ImportBatch(byte[] body, int[] offsets, long[] numbers, int[] keyHashes) {

  int size() {
    return numbers.length;
  }

  long number(int index) {
    return numbers[index];
  }

  /** The body of a request with these lines, which are in order. */
  byte[] bodyOf(List<Integer> lines) {
    if (lines.size() == size()) {
      return body;
    }
    var part = new ByteArrayOutputStream();
    lines.forEach(line -> part.write(body, offsets[line], offsets[line + 1] - offsets[line]));
    return part.toByteArray();
  }

  /** The JSON object of a line. */
  String text(int index) {
    int begin = offsets[index];
    return new String(body, begin, offsets[index + 1] - begin, StandardCharsets.UTF_8).strip();
  }
}
