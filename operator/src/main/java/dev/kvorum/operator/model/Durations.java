package dev.kvorum.operator.model;

import dev.kvorum.operator.api.DurationFormat;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Converts durations to a whole number with one unit: {@code 1h30m} becomes {@code 90m}. Nodes
 * before 0.3.0 parse nothing else. A text that is no duration stays as it is.
 */
public final class Durations {

  private static final Pattern DURATION = Pattern.compile(DurationFormat.GO_WITH_DAYS);
  private static final Pattern ONE_UNIT = Pattern.compile("[0-9]{1,9}(ms|s|m|h|d)");
  private static final Pattern PART = Pattern.compile("([0-9.]+)([^0-9]+)");

  private Durations() {}

  /** A text that has this form already stays, so that an upgrade of the operator changes no pod. */
  public static String withOneUnit(String text) {
    return ONE_UNIT.matcher(text).matches() ? text : canonical(text);
  }

  /**
   * The same text for equal durations. It is rounded up to milliseconds, or to seconds if that
   * needs more than nine digits.
   */
  public static String canonical(String text) {
    if (!DURATION.matcher(text).matches()) {
      return text;
    }
    BigDecimal millis =
        PART.matcher(text)
            .results()
            .map(part -> new BigDecimal(part.group(1)).multiply(millisOf(part.group(2))))
            .reduce(BigDecimal.ZERO, BigDecimal::add)
            .setScale(0, RoundingMode.UP);
    if (millis.signum() == 0) {
      return "0s";
    }
    BigDecimal rounded =
        ONE_UNIT.matcher(millis + "ms").matches() ? millis : millis.setScale(-3, RoundingMode.UP);
    String unit =
        Stream.of("h", "m", "s")
            .filter(each -> rounded.remainder(millisOf(each)).signum() == 0)
            .findFirst()
            .orElse("ms");
    return rounded.divide(millisOf(unit)).toBigInteger() + unit;
  }

  private static BigDecimal millisOf(String unit) {
    return new BigDecimal(
        switch (unit) {
          case "ns" -> "0.000001";
          case "us", "µs" -> "0.001";
          case "ms" -> "1";
          case "s" -> "1000";
          case "m" -> "60000";
          case "h" -> "3600000";
          case "d" -> "86400000";
          default -> throw new IllegalArgumentException("no unit of a duration: " + unit);
        });
  }
}
