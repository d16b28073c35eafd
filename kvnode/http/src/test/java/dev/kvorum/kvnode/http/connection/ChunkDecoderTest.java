package dev.kvorum.kvnode.http.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.http.RawConnection;
import io.helidon.http.RequestException;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A chunked body is decoded strictly, or refused, however its bytes arrive. */
class ChunkDecoderTest {

  private static final int BYTES_MAX = 1000;
  private static final int BODIES = 20_000;

  /**
   * @param length of the encoded body
   */
  private record Whole(String data, int length) {}

  /** The grammar of RFC 9112 §7.1 as a second implementation, for a complete text. */
  private static final class Grammar {
    private static final String TEXT = "[\t\\x20-\\x7e\\x80-\\xff]*";
    private static final Pattern SIZE =
        Pattern.compile("([0-9A-Fa-f]{1,16})(?:[ \t]*;" + TEXT + ")?\r\n");
    private static final Pattern TRAILERS =
        Pattern.compile("(?:[-!#$%&'*+.^_`|~0-9A-Za-z]+:" + TEXT + "\r\n)*\r\n");

    static Optional<Whole> read(String text) {
      var data = new StringBuilder();
      int at = 0;
      while (true) {
        Matcher size = SIZE.matcher(text).region(at, text.length());
        if (!size.lookingAt()) {
          return Optional.empty();
        }
        at = size.end();
        long length = Long.parseUnsignedLong(size.group(1), 16);
        if (length == 0) {
          Matcher end = TRAILERS.matcher(text).region(at, text.length());
          return end.lookingAt()
              ? Optional.of(new Whole(data.toString(), end.end()))
              : Optional.empty();
        }
        if (length < 0
            || length > BYTES_MAX - data.length()
            || !text.startsWith("\r\n", at + (int) length)) {
          return Optional.empty();
        }
        data.append(text, at, at + (int) length);
        at += (int) length + 2;
      }
    }
  }

  private static Optional<Whole> decode(byte[] body, int... splits) {
    var decoder = new ChunkDecoder(BYTES_MAX);
    var data = new ByteArrayOutputStream();
    int read = 0;
    try {
      int from = 0;
      for (int i = 0; i <= splits.length; i++) {
        int to = i < splits.length ? splits[i] : body.length;
        read += decoder.decode(Arrays.copyOfRange(body, from, to), data);
        from = to;
      }
    } catch (RequestException e) {
      assertFalse(decoder.ended());
      return Optional.empty();
    }
    return decoder.ended()
        ? Optional.of(new Whole(data.toString(StandardCharsets.ISO_8859_1), read))
        : Optional.empty();
  }

  @Test
  void takesWhatTheGrammarTakesAndNothingElse() {
    int taken = 0;
    for (int seed = 0; seed < BODIES; seed++) {
      String text = body(new Random(seed));
      byte[] bytes = RawConnection.latin1(text);
      Optional<Whole> expected = Grammar.read(text);
      int of = seed;
      assertEquals(expected, decode(bytes), () -> "seed " + of);
      int split = new Random(seed).nextInt(bytes.length);
      assertEquals(expected, decode(bytes, split), () -> "seed " + of + " split at " + split);
      taken += expected.isPresent() ? 1 : 0;
    }
    assertTrue(taken > BODIES / 5 && taken < BODIES * 4 / 5, "taken: " + taken);
  }

  @Test
  void everySplitGivesTheSame() {
    for (int seed = 0; seed < 100; seed++) {
      byte[] bytes = RawConnection.latin1(body(new Random(seed)));
      Optional<Whole> expected = decode(bytes);
      int[] all = new int[bytes.length];
      for (int split = 0; split < bytes.length; split++) {
        assertEquals(expected, decode(bytes, split));
        all[split] = split;
      }
      assertEquals(expected, decode(bytes, all), "byte by byte");
    }
  }

  /** A chunked body and further bytes; half of the time, something is changed. */
  private static String body(Random random) {
    var text = new StringBuilder();
    for (int chunks = random.nextInt(4); chunks > 0; chunks--) {
      int length = 1 + random.nextInt(20);
      text.append("0".repeat(random.nextInt(3)))
          .append(random.nextBoolean() ? "%x".formatted(length) : "%X".formatted(length))
          .append(pick(random, "", "", "", ";a", " ; a=\"b;\"", "\t;"))
          .append("\r\n");
      for (int i = 0; i < length; i++) {
        text.append(pick(random, "a", "0", "\r", "\n", "\r\n", ";", "\u00ff").charAt(0));
      }
      text.append("\r\n");
    }
    text.append(pick(random, "0", "0", "000", "0;last")).append("\r\n");
    text.append(pick(random, "", "", "A: b\r\n", "A:\r\nC-D:\te f\r\n"));
    text.append("\r\n").append(pick(random, "", "GET / HTTP/1.1\r\n", "0\r\n\r\n"));
    if (random.nextBoolean()) {
      int at = random.nextInt(text.length());
      String other = pick(random, "", "\r", "\n", " ", "0", "1", "f", ";", ":", "-", "\u0000", "x");
      text.replace(at, at + random.nextInt(2), other);
    }
    return text.toString();
  }

  private static String pick(Random random, String... some) {
    return some[random.nextInt(some.length)];
  }

  @Test
  void chunkExtensionsAndTrailersHaveASizeLimit() {
    String most = "a".repeat(ChunkDecoder.EXTRA_BYTES_MAX - 1);
    String tooLong = "a".repeat(ChunkDecoder.EXTRA_BYTES_MAX);
    assertTrue(decode(RawConnection.latin1("0;" + most + "\r\n\r\n")).isPresent());
    assertTrue(decode(RawConnection.latin1("0;" + tooLong + "\r\n\r\n")).isEmpty());
    assertTrue(decode(RawConnection.latin1("0\r\n" + tooLong + ":\r\n\r\n")).isEmpty());
    assertTrue(decode(RawConnection.latin1("1;b\r\nc\r\n0\r\na:" + most + "\r\n\r\n")).isEmpty());
  }

  @Test
  void aBrokenBodyStaysBroken() {
    var decoder = new ChunkDecoder(BYTES_MAX);
    var data = new ByteArrayOutputStream();
    for (String piece : new String[] {"x", "0\r\n\r\n", "1\r\na\r\n0\r\n\r\n"}) {
      assertThrows(
          RequestException.class, () -> decoder.decode(RawConnection.latin1(piece), data), piece);
    }
    assertEquals(0, data.size());
  }
}
