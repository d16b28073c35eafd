package dev.kvorum.client.http;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations as text: {@code 500ms}, {@code 1.5s} and {@code 1h30m0s} as in Go, and {@code 7d}. */
public final class DurationText {

  public static final String FORM = "a duration with its unit, such as 500ms, 1.5s or 1m0s";

  private static final Pattern PART =
      Pattern.compile("(\\d{1,19}(?:\\.\\d{1,19})?)(ns|[uµμ]s|ms|s|m|h|d)");

  private static final int PARTS_MAX = 16;

  /** No number with so many digits is too large, whatever its unit. */
  private static final int WHOLE_DIGITS_MAX = 9;

  private static final Set<String> WHOLE_UNITS = Set.of("ms", "s", "m", "h", "d");

  /** A date plus this doesn't overflow. */
  private static final long MILLIS_MAX = Duration.ofDays(999_999_999).toMillis();

  private DurationText() {}

  /**
   * Empty if the text is not a duration. Rounds up to whole milliseconds, so that a short time
   * never becomes 0, which often means no limit.
   */
  public static Optional<Duration> parse(String text) {
    return parseWhole(text).or(() -> parseParts(text));
  }

  private static Optional<Duration> parseParts(String text) {
    BigDecimal millis = BigDecimal.ZERO;
    Matcher part = PART.matcher(text);
    int end = 0;
    for (int parts = 0; parts == 0 || end < text.length(); parts++) {
      if (parts == PARTS_MAX || !part.region(end, text.length()).lookingAt()) {
        return Optional.empty();
      }
      millis = millis.add(new BigDecimal(part.group(1)).multiply(millisOf(part.group(2))));
      end = part.end();
    }
    return millis.compareTo(BigDecimal.valueOf(MILLIS_MAX)) > 0
        ? Optional.empty()
        : Optional.of(Duration.ofMillis(millis.setScale(0, RoundingMode.UP).longValueExact()));
  }

  /** The usual form, such as that of each request's timeout, needs no pattern and no decimals. */
  private static Optional<Duration> parseWhole(String text) {
    int digits = 0;
    while (digits < text.length() && text.charAt(digits) >= '0' && text.charAt(digits) <= '9') {
      digits++;
    }
    String symbol = text.substring(digits);
    if (digits == 0 || digits > WHOLE_DIGITS_MAX || !WHOLE_UNITS.contains(symbol)) {
      return Optional.empty();
    }
    return Optional.of(
        Duration.ofMillis(unitOf(symbol).toMillis(Long.parseLong(text, 0, digits, 10))));
  }

  private static BigDecimal millisOf(String symbol) {
    return BigDecimal.valueOf(unitOf(symbol).toNanos(1), 6);
  }

  private static TimeUnit unitOf(String symbol) {
    return switch (symbol) {
      case "d" -> TimeUnit.DAYS;
      case "h" -> TimeUnit.HOURS;
      case "m" -> TimeUnit.MINUTES;
      case "s" -> TimeUnit.SECONDS;
      case "ms" -> TimeUnit.MILLISECONDS;
      case "ns" -> TimeUnit.NANOSECONDS;
      default -> TimeUnit.MICROSECONDS;
    };
  }

  /** The text that {@link #parse} reads, in the largest unit that fits. */
  public static String of(Duration duration) {
    long millis = duration.toMillis();
    if (millis % 1000 != 0) {
      return millis + "ms";
    }
    long seconds = millis / 1000;
    if (seconds == 0 || seconds % 60 != 0) {
      return seconds + "s";
    }
    if (seconds % 3600 != 0) {
      return seconds / 60 + "m";
    }
    return seconds % 86_400 == 0 ? seconds / 86_400 + "d" : seconds / 3600 + "h";
  }
}
