package dev.kvorum.kvnode.cli.bulk;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import dev.kvorum.kvnode.cli.format.Content;
import dev.kvorum.kvnode.cli.format.Lifetime;
import dev.kvorum.kvnode.cli.format.Row;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Lines that one connection writes: in one request, or in several with a writer.
 *
 * @param body a JSON object in each line
 * @param offsets where each line begins in the body, and where the last one ends
 * @param numbers of the lines in the file
 * @param keyHashes of the lines' keys
 * @param endsMillis when each key expires by the wall clock; 0 if its line has no fixed end
 */
record ImportBatch(byte[] body, int[] offsets, long[] numbers, int[] keyHashes, long[] endsMillis) {

  /** The most that {@link #bodyOf} adds to a line. */
  static final int TTL_BYTES_MAX = ",\"ttlMs\":999999999999".length();

  private static final String LINE_END = "}\n";
  private static final JsonFactory JSON = new JsonFactory();

  int size() {
    return numbers.length;
  }

  long number(int index) {
    return numbers[index];
  }

  /**
   * The body of a request with these lines, which are in order. A TTL counts from its write, so a
   * line with a fixed end gets the time that is left now, however long it has waited.
   */
  byte[] bodyOf(List<Integer> lines, long nowMillis) {
    var part = new ByteArrayOutputStream();
    for (int line : lines) {
      int begin = offsets[line];
      int length = offsets[line + 1] - begin;
      if (endsMillis[line] == 0) {
        part.write(body, begin, length);
      } else {
        part.write(body, begin, length - LINE_END.length());
        long ttlMillis = Math.max(1, endsMillis[line] - nowMillis);
        part.writeBytes(ending(Lifetime.TTL_MS, ttlMillis).getBytes(StandardCharsets.UTF_8));
      }
    }
    return part.toByteArray();
  }

  /** A line as a row for the rejects. */
  Row.Malformed refused(int index, String reason) {
    String line = text(index);
    String content =
        endsMillis[index] == 0
            ? line
            : line.substring(0, line.length() - LINE_END.length())
                + ending(Lifetime.EXPIRES_AT_MILLIS, endsMillis[index]);
    return new Row.Malformed(numbers[index], Optional.of(key(index)), reason, content.strip());
  }

  /** The key is the first member of each line. */
  Content key(int index) {
    try (JsonParser json = JSON.createParser(text(index))) {
      json.nextToken();
      boolean isText = "key".equals(json.nextFieldName());
      String key = json.nextTextValue();
      return isText
          ? new Content.Text(key)
          : new Content.Binary(Base64.getUrlDecoder().decode(key));
    } catch (IOException inMemory) {
      throw new UncheckedIOException(inMemory);
    }
  }

  private String text(int index) {
    int begin = offsets[index];
    return new String(body, begin, offsets[index + 1] - begin, StandardCharsets.UTF_8);
  }

  private static String ending(String member, long number) {
    return ",\"" + member + "\":" + number + LINE_END;
  }
}
