package dev.kvorum.kvnode.text;

import dev.kvorum.client.http.DurationText;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** A TTL as text: a duration, or {@code none}. */
public final class TtlText {

  public static final String FORM = "a duration from 1s to 3650d, such as 30s, 15m or 7d, or none";

  /** In place of a put's TTL: the key keeps the one that it has. */
  public static final String KEEP = "keep";

  public static final String FORM_OF_PUT = FORM + ", or " + KEEP;

  private static final Duration MIN = Duration.ofSeconds(1);
  public static final Duration MAX = Duration.ofDays(3650);

  private TtlText() {}

  /** The TTL in milliseconds, 0 for ever. Empty if the text is no TTL. */
  public static Optional<OptionalLong> parse(String text) {
    return text.equals("none")
        ? Optional.of(OptionalLong.of(0))
        : parseDuration(text).map(ttl -> OptionalLong.of(ttl.toMillis()));
  }

  /** Empty for {@code none}, too. */
  public static Optional<Duration> parseDuration(String text) {
    return DurationText.parse(text)
        .filter(ttl -> ttl.compareTo(MIN) >= 0 && ttl.compareTo(MAX) <= 0);
  }
}
