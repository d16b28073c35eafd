package dev.kvorum.kvnode.text;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Dates and lengths of time in messages for people. */
public final class TimeText {
  private TimeText() {}

  /** As {@code 2027-01-03T16:00:00Z}. */
  public static String date(long epochMillis) {
    return Instant.ofEpochMilli(epochMillis).truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /**
   * Rounded to the nearest, in a unit of which it has at least two: a minute less than 60 days is
   * "60 days".
   */
  public static String rounded(long millis) {
    return inUnit(millis, ChronoUnit.DAYS, "days")
        .or(() -> inUnit(millis, ChronoUnit.HOURS, "h"))
        .or(() -> inUnit(millis, ChronoUnit.MINUTES, "min"))
        .orElseGet(() -> Math.round(millis / 1000.0) + " s");
  }

  private static Optional<String> inUnit(long millis, ChronoUnit unit, String name) {
    double count = (double) millis / unit.getDuration().toMillis();
    return count < 2 ? Optional.empty() : Optional.of(Math.round(count) + " " + name);
  }
}
