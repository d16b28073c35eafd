package dev.kvorum.kvnode.cli.backup;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;

/** Reads the times of options. */
final class PointInTime {
  static final String FORM =
      "a time with its zone, as 2026-12-29T14:03:00Z or 2026-12-29T15:03+01:00";

  private PointInTime() {}

  /**
   * Also reads a space for the T, UTC for the Z, a decimal comma, and an offset without a colon.
   */
  static Optional<Instant> parse(String text) {
    String iso =
        text.strip()
            .toUpperCase(Locale.ROOT)
            .replace(',', '.')
            .replaceFirst("^(\\S{10}) ", "$1T")
            .replaceFirst(" ?UTC$", "Z")
            .replaceFirst(" ?([+-]\\d\\d):?(\\d\\d)$", "$1:$2");
    try {
      return Optional.of(OffsetDateTime.parse(iso).toInstant().truncatedTo(ChronoUnit.SECONDS));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
