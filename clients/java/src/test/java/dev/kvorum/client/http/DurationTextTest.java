package dev.kvorum.client.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationTextTest {

  @ParameterizedTest
  @CsvSource({
    "0s, 0",
    "500ms, 500",
    "007ms, 7",
    "1s5ms, 1005",
    "1h30m, 5400000",
    "1m0s, 60000",
    "1.5s, 1500",
    "1.1h, 3960000",
    "720h0m0s, 2592000000",
    "1.999876543s, 2000",
    "1.5µs, 1",
    "1ns, 1",
    "1d12h, 129600000",
    "720h0m0.5s, 2592000500"
  })
  void durationsAreReadAsGoPrintsThem(String text, long millis) {
    Duration expected = Duration.ofMillis(millis);
    assertEquals(Optional.of(expected), DurationText.parse(text));
    assertEquals(Optional.of(expected), DurationText.parse(DurationText.of(expected)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "5",
        "1h30",
        "1h 30m",
        "-1s",
        "1e3s",
        "1.2.3s",
        "1M",
        "ms",
        "+5ms",
        "5mss",
        "99999999999999999ms",
        "9999999999999999999h"
      })
  void otherTextsAreRefused(String text) {
    assertEquals(Optional.empty(), DurationText.parse(text));
  }
}
