package dev.kvorum.kvnode.config;

import dev.kvorum.client.http.DurationText;
import dev.kvorum.kvnode.text.SizeText;
import java.time.Duration;
import java.util.Optional;

/** Parses durations and sizes with their units. */
final class Quantities {

  private static final Duration DURATION_MAX = Duration.ofDays(1);

  private Quantities() {}

  /** Empty if the text isn't a duration above zero and up to a day. */
  static Optional<Duration> duration(String text) {
    return DurationText.parse(text)
        .filter(duration -> duration.isPositive() && duration.compareTo(DURATION_MAX) <= 0);
  }

  /** Empty if the text isn't a duration from a minute to a year. */
  static Optional<Duration> longDuration(String text) {
    return DurationText.parse(text)
        .filter(duration -> duration.compareTo(Duration.ofMinutes(1)) >= 0)
        .filter(duration -> duration.compareTo(Duration.ofDays(365)) <= 0);
  }

  /** Empty if the text isn't a size. */
  static Optional<Long> bytes(String text) {
    return SizeText.parse(text);
  }
}
