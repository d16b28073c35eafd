package dev.kvorum.kvnode.standby;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CutPeriodTest {
  @Test
  void onlyLastingOrVeryLongPausesMakeCutsRarer() {
    var period = new CutPeriod();
    assertEquals(
        List.of(3_000L, 3_000L, 3_000L, 3_000L, 5_120L, 10_000L, 3_000L, 8_000L, 3_000L),
        Stream.of(2, 80, 2, 20, 60, 60, 2, 400, 2)
            .map(millis -> period.after(Duration.ofMillis(millis)).toMillis())
            .toList());
  }
}
