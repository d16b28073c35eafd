package dev.kvorum.client.http;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations as text: {@code 500ms}, {@code 1.5s} and {@code 1h30m0s} as in Go, and {@code 7d}. */
public final class DurationText {

  public static final String FORM = "a duration with its unit, such as 500ms, 1.5s or 1m0s";

  private static final Pattern PART =
      Pattern.compile("(\\d{1,19}(?:\\.\\d{1,19})?)(ns|[uµμ]s|ms|s|m|h|d)");

  private static final int PARTS_MAX = 16;

  /** No number of milliseconds with so many digits is too large. */
  private static final int WHOLE_DIGITS_MAX = 15;

  /** A date plus this doesn't overflow. */
  private static final BigDecimal MILLIS_MAX =
      BigDecimal.valueOf(Duration.ofDays(999_999_999).toMillis());

  private DurationText() {}

  /**
   * Empty if the text is not a duration. Rounds up to whole milliseconds, so that a short time
   * never becomes 0, which often means no limit.
   */
  public static Optional<Duration> parse(String text) {
    if (isWholeMillis(text)) {
      return Optional.of(Duration.ofMillis(Long.parseLong(text, 0, text.length() - 2, 10)));
    }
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
    return millis.compareTo(MILLIS_MAX) > 0
        ? Optional.empty()
        : Optional.of(Duration.ofMillis(millis.setScale(0, RoundingMode.UP).longValueExact()));
  }

  /** Clients send each request's timeout in this form, which needs no pattern and no decimals. */
  private static boolean isWholeMillis(String text) {
    int digits = 0;
    while (digits < text.length() && text.charAt(digits) >= '0' && text.charAt(digits) <= '9') {
      digits++;
    }
    return digits > 0
        && digits <= WHOLE_DIGITS_MAX
        && digits == text.length() - 2
        && text.endsWith("ms");
  }

  private static BigDecimal millisOf(String symbol) {
    TimeUnit unit =
        switch (symbol) {
          case "d" -> TimeUnit.DAYS;
          case "h" -> TimeUnit.HOURS;
          case "m" -> TimeUnit.MINUTES;
          case "s" -> TimeUnit.SECONDS;
          case "ms" -> TimeUnit.MILLISECONDS;
          case "ns" -> TimeUnit.NANOSECONDS;
          default -> TimeUnit.MICROSECONDS;
        };
    return BigDecimal.valueOf(unit.toNanos(1), 6);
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
