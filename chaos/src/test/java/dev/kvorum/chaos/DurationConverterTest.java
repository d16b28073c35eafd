package dev.kvorum.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParameterException;

class DurationConverterTest {

  @ParameterizedTest
  @CsvSource({
    "0s, 0",
    "500ms, 500",
    "1h30m, 5400000",
    "1m0s, 60000",
    "1.5s, 1500",
    "1.1h, 3960000",
    "720h0m0s, 2592000000",
    "1.999876543s, 2000",
    "1.5µs, 1",
    "1ns, 1"
  })
  void durationsAreReadAsGoPrintsThem(String text, long millis) {
    assertEquals(Duration.ofMillis(millis), parse(text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "5", "1h30", "1h 30m", "-1s", "1e3s", "1.2.3s", "1M", "9999999999999999999h"})
  void otherTextsAreRefused(String text) {
    assertThrows(ParameterException.class, () -> parse(text));
  }

  private static Duration parse(String text) {
    return ChaosOptions.commandLine(new ChaosOptions(), Map.of())
        .parseArgs("--cluster=demo", "--duration=" + text)
        .matchedOption("--duration")
        .getValue();
  }
}
