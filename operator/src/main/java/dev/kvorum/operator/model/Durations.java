package dev.kvorum.operator.model;

import dev.kvorum.client.http.DurationText;
import dev.kvorum.operator.api.DurationFormat;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * Converts durations to a whole number with one unit: {@code 1h30m} becomes {@code 90m}. The digest
 * of existing pods and the intervals of Prometheus depend on this form. A text that is no duration
 * stays as it is.
 */
public final class Durations {

  private static final Pattern DURATION = Pattern.compile(DurationFormat.GO_WITH_DAYS);
  private static final Pattern ONE_UNIT = Pattern.compile("[0-9]{1,9}(ms|s|m|h|d)");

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
    return DURATION.matcher(text).matches()
        ? DurationText.parse(text).map(Durations::format).orElse(text)
        : text;
  }

  private static String format(Duration duration) {
    long millis = duration.toMillis();
    if (millis % 1000 != 0 && ONE_UNIT.matcher(millis + "ms").matches()) {
      return millis + "ms";
    }
    long seconds = Math.ceilDiv(millis, 1000);
    if (seconds == 0 || seconds % 60 != 0) {
      return seconds + "s";
    }
    return seconds % 3600 == 0 ? seconds / 3600 + "h" : seconds / 60 + "m";
  }
}
