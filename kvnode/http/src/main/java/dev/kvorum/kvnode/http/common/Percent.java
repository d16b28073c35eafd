package dev.kvorum.kvnode.http.common;

import java.util.Arrays;

/**
 * Percent-decodes a part of the request line into bytes (RFC 3986 §2.1). Unescaped printable ASCII
 * is accepted, also where the RFC requires an escape: curl and Python's urllib send all of it
 * unescaped, browsers {@code [ ] | ^}, and its meaning is unambiguous. Ambiguous input is refused,
 * since a proxy and the node could see different keys.
 */
public final class Percent {

  private static final char DEL = 127;

  private Percent() {}

  /**
   * Decodes {@code text} from index {@code from} on. The text is ASCII, as {@code RequestLine}
   * ensures; {@code +} is a plus. Refuses malformed input with the problem {@code blame}.
   */
  public static byte[] decode(String text, int from, ProblemType blame) {
    var bytes = new byte[text.length() - from];
    int length = 0;
    for (int i = from; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '%') {
        bytes[length++] = escape(text, i, blame);
        i += 2;
      } else if (c > ' ' && c < DEL && c != '#') {
        bytes[length++] = (byte) c;
      } else {
        throw Problem.of(
                blame, "'%c' may not stand here as it is: write %%%02X.".formatted(c, (int) c))
            .asException();
      }
    }
    return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
  }

  private static byte escape(String text, int at, ProblemType blame) {
    int high = at + 1 < text.length() ? digit(text.charAt(at + 1)) : -1;
    int low = at + 2 < text.length() ? digit(text.charAt(at + 2)) : -1;
    if (high < 0 || low < 0) {
      throw Problem.of(
              blame,
              "'%s' is no escape: '%%' has two hexadecimal digits after it; a percent sign is %%25."
                  .formatted(text.substring(at, Math.min(at + 3, text.length()))))
          .asException();
    }
    return (byte) (high << 4 | low);
  }

  /** Not {@link Character#digit}, which accepts the digits of every script. */
  private static int digit(char c) {
    if (c >= '0' && c <= '9') {
      return c - '0';
    }
    int letter = c | 0x20;
    return letter >= 'a' && letter <= 'f' ? letter - 'a' + 10 : -1;
  }
}
