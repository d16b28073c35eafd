package dev.kvorum.kvnode.http.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlainLineTest {

  private static final String LINE = "{\"op\":\"put\",\"key\":\"a}\",\"value\":\"\"}";

  @Test
  void aLineAsClientsWriteItIsRead() {
    assertEquals(
        Optional.of(Map.of(BatchField.OP, "put", BatchField.KEY, "a}", BatchField.VALUE, "")),
        members(LINE));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{",
        "{}",
        "{\"key\":\"a\",\"key\":\"b\"}",
        "{\"kei\":\"a\"}",
        "{\"ttlMs\":\"5\"}",
        "{\"by\":5}",
        "{\"key\":\"a\"}{\"key\":\"b\"}"
      })
  void otherLinesAreLeftToJackson(String line) {
    assertEquals(Optional.empty(), members(line));
  }

  @Test
  void jacksonReadsTheSameFromEachPlainLineThatIsOneByteAway() throws BatchParser.BadLine {
    int plain = 0;
    for (int at = 1; at <= LINE.length(); at++) {
      String head = LINE.substring(0, at);
      String tail = LINE.substring(Math.min(at + 1, LINE.length()));
      plain += compare(head) + compare(head + tail);
      for (char next = 0; next < 256; next++) {
        plain += compare(head + next + tail) + compare(head + next + LINE.substring(at));
      }
    }
    assertTrue(plain > 1000, "only " + plain + " lines were compared");
  }

  /** Returns 1 if the line is plain. */
  private static int compare(String line) throws BatchParser.BadLine {
    Optional<Map<BatchField, String>> plain = members(line);
    if (plain.isEmpty()) {
      return 0;
    }
    assertEquals(BatchParser.members(bytes(line), 0, line.length()), plain.get(), line);
    return 1;
  }

  private static Optional<Map<BatchField, String>> members(String line) {
    return PlainLine.members(bytes(line), 0, line.length());
  }

  private static byte[] bytes(String line) {
    return line.getBytes(StandardCharsets.ISO_8859_1);
  }
}
