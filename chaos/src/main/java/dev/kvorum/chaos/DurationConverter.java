package dev.kvorum.chaos;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a duration as Go prints it, and rounds it up to whole milliseconds. */
final class DurationConverter implements ITypeConverter<Duration> {

  private static final String PART = "(\\d{1,9}(?:\\.\\d{1,9})?)([nuµm]?s|m|h)";
  private static final Map<String, Double> UNIT_MILLIS =
      Map.of("ns", 1e-6, "us", 1e-3, "µs", 1e-3, "ms", 1.0, "s", 1e3, "m", 60e3, "h", 3600e3);

  @Override
  public Duration convert(String text) {
    if (!text.matches("(?:" + PART + "){1,16}")) {
      throw new TypeConversionException(
          "'" + text + "' is no time such as 500ms, 1.5s, 5m or 1h30m");
    }
    BigDecimal millis = BigDecimal.ZERO;
    for (var part = Pattern.compile(PART).matcher(text); part.find(); ) {
      var unit = BigDecimal.valueOf(Objects.requireNonNull(UNIT_MILLIS.get(part.group(2))));
      millis = millis.add(unit.multiply(new BigDecimal(part.group(1))));
    }
    return Duration.ofMillis(millis.setScale(0, RoundingMode.UP).longValueExact());
  }
}
