package dev.kvorum.kvnode.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RowProgressTest {

  private long now;

  @ParameterizedTest
  @CsvSource({"100, 10, about 20 min left", "1, 40, about 5 min left", "100, 0, to go"})
  void theTimeLeftFollowsTheLastMinute(int earlierRows, int laterRows, String end) {
    var out = new ByteArrayOutputStream();
    RowProgress progress =
        new RowProgress(new PrintStream(out, true, UTF_8), "loaded", () -> now)
            .outOf(20L * (earlierRows + laterRows) + 2_400, 1 << 30);
    for (int line = 0; line < 40; line++) {
      now += Duration.ofSeconds(5).toNanos();
      progress.add(line < 20 ? earlierRows : laterRows);
    }
    String last = out.toString(UTF_8).lines().toList().getLast();
    assertTrue(last.endsWith(end), last);
  }
}
