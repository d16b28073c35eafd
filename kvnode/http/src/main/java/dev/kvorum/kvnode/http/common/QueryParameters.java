package dev.kvorum.kvnode.http.common;

import dev.kvorum.client.http.DurationText;
import dev.kvorum.kvnode.text.Base64Text;
import dev.kvorum.kvnode.text.NameSuggestion;
import io.helidon.http.HttpPrologue;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The query parameters of one request: each at most once, and only those that its operation knows.
 * An unknown one is refused: if a mistyped {@code max-stalenes} were ignored, the client would
 * silently lose its guarantee.
 */
public final class QueryParameters {

  private static final QueryParameters NONE = new QueryParameters(Map.of());

  /** Longer names and values are shortened in messages. */
  private static final int QUOTED_CHARS_MAX = 40;

  private final Map<String, String> encoded;

  private QueryParameters(Map<String, String> encoded) {
    this.encoded = encoded;
  }

  public static QueryParameters of(HttpPrologue prologue, Set<String> known) {
    return prologue.hasQuery() ? parse(prologue.query().rawValue(), known) : NONE;
  }

  /** The encoded value of one parameter, however malformed the query is. */
  public static Optional<String> peek(HttpPrologue prologue, String name) {
    return Stream.of(prologue.query().rawValue().split("&"))
        .filter(pair -> pair.startsWith(name + "="))
        .findFirst()
        .map(pair -> pair.substring(name.length() + 1));
  }

  static QueryParameters parse(String raw, Set<String> known) {
    Map<String, String> encoded = new HashMap<>();
    for (String pair : raw.split("&")) {
      if (pair.isEmpty()) {
        continue;
      }
      int equals = pair.indexOf('=');
      String name = equals < 0 ? pair : pair.substring(0, equals);
      if (!known.contains(name)) {
        throw unknown(name, known);
      }
      if (encoded.put(name, equals < 0 ? "" : pair.substring(equals + 1)) != null) {
        throw bad(name, "is given twice: give it once.");
      }
    }
    return new QueryParameters(encoded);
  }

  /**
   * Reads the value of a parameter that is true or false, in any case: Python writes {@code True}.
   */
  public static boolean isTrue(String name, String value) {
    return switch (value.toLowerCase(Locale.ROOT)) {
      case "true" -> true;
      case "false" -> false;
      default -> throw bad(name, "is true or false, not '" + quoted(value) + "'.");
    };
  }

  public boolean has(String name) {
    return encoded.containsKey(name);
  }

  /** False where it is left out. */
  public boolean flag(String name) {
    return text(name).map(value -> isTrue(name, value)).orElse(false);
  }

  Optional<byte[]> bytes(String name) {
    return Optional.ofNullable(encoded.get(name)).map(QueryParameters::decode);
  }

  public Optional<String> text(String name) {
    return bytes(name).map(bytes -> new String(bytes, StandardCharsets.UTF_8));
  }

  /** The value of {@code name}, or of {@code name64} in base64url; both together are refused. */
  public Optional<byte[]> bytesOr64(String name) {
    String name64 = name + "64";
    if (has(name) && has(name64)) {
      throw bad(name, "and " + name64 + " are given: give one of them.");
    }
    return has(name64) ? bytes64(name64) : bytes(name);
  }

  public Optional<byte[]> bytes64(String name) {
    return text(name)
        .map(
            text -> {
              try {
                return Base64Text.bytes(text);
              } catch (IllegalArgumentException e) {
                throw bad(
                    name, "takes base64url (A-Z a-z 0-9 - _), and '" + quoted(text) + "' is not.");
              }
            });
  }

  public Optional<Duration> duration(String name, Duration max) {
    return text(name)
        .map(
            text ->
                DurationText.parse(text)
                    .filter(duration -> !duration.isZero() && duration.compareTo(max) <= 0)
                    .orElseThrow(
                        () ->
                            bad(
                                name,
                                "takes up to %s, as %s; not '%s'."
                                    .formatted(
                                        DurationText.of(max), DurationText.FORM, quoted(text)))));
  }

  /** Refuses a parameter: {@code "<name> <what>"}. */
  public static Problem.ProblemException bad(String name, String what) {
    return Problem.of(ProblemType.BAD_PARAMETER, name + " " + what).asException();
  }

  public static String quoted(String text) {
    return text.length() <= QUOTED_CHARS_MAX ? text : text.substring(0, QUOTED_CHARS_MAX) + "…";
  }

  /** A {@code +} is a space, as in HTML forms; common libraries escape a plus. */
  private static byte[] decode(String value) {
    return Percent.decode(value.replace("+", "%20"), 0, ProblemType.BAD_PARAMETER);
  }

  private static Problem.ProblemException unknown(String name, Set<String> known) {
    String quoted = quoted(name);
    if (known.isEmpty()) {
      return bad("'" + quoted + "'", "is not known here: this path takes no parameters.");
    }
    return bad(
        "'" + quoted + "'",
        "is not known here"
            + NameSuggestion.closest(quoted, known)
                .map(near -> "; did you mean '" + near + "'?")
                .orElse(".")
            + " Known ones: "
            + String.join(", ", new TreeSet<>(known))
            + ".");
  }
}
