package dev.kvorum.kvnode.http.kv;

import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the members of a line in the form in which clients write most lines: strings of ASCII
 * without escapes, and no blanks between them. That costs far less than a JSON parser for each
 * line.
 *
 * <pre>{@code
 * {"op":"put","key":"a","value":"x"}
 * }</pre>
 *
 * <p>This class refuses nothing. {@link BatchParser} gives every other line to Jackson, so Jackson
 * alone decides what is malformed.
 */
final class PlainLine {

  private static final int NOT_PLAIN = -1;

  private PlainLine() {}

  /**
   * Empty if the line has another form, or a member that is unknown or repeated.
   *
   * @param from the opening brace
   */
  static Optional<Map<BatchField, String>> members(byte[] body, int from, int to) {
    Map<BatchField, String> members = new EnumMap<>(BatchField.class);
    int separator = from;
    do {
      int name = separator + 1;
      int colon = afterString(body, name, to);
      if (colon == NOT_PLAIN || body[colon] != ':') {
        return Optional.empty();
      }
      separator = afterString(body, colon + 1, to);
      Optional<BatchField> member = BatchField.takingString(body, name + 1, colon - 1);
      if (separator == NOT_PLAIN
          || member.isEmpty()
          || members.put(member.get(), text(body, colon + 2, separator - 1)) != null) {
        return Optional.empty();
      }
    } while (body[separator] == ',');
    return body[separator] == '}' && separator == to - 1 ? Optional.of(members) : Optional.empty();
  }

  /** The position of the byte that follows a plain string and its quotes, within the line. */
  private static int afterString(byte[] body, int quote, int to) {
    if (quote >= to || body[quote] != '"') {
      return NOT_PLAIN;
    }
    for (int at = quote + 1; at < to - 1; at++) {
      byte next = body[at];
      if (next == '"') {
        return at + 1;
      }
      if (next < ' ' || next == '\\') { // bytes beyond ASCII are negative
        break;
      }
    }
    return NOT_PLAIN;
  }

  private static String text(byte[] body, int from, int to) {
    return new String(body, from, to - from, StandardCharsets.ISO_8859_1);
  }
}
