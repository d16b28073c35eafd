package dev.kvorum.kvnode.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code -Dhistory.from=} and {@code -Dhistory.seeds=} choose other histories. */
@Tag("slow")
class RepositoryPropertyTest {
  static LongStream seeds() {
    long from = Long.getLong("history.from", 1);
    return LongStream.range(from, from + Long.getLong("history.seeds", 20));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aRestoreGivesWhatWasAskedForOrSaysWhyNot(long seed, @TempDir Path folder) throws Exception {
    try (var history = new RepositoryHistory(seed, folder)) {
      for (int step = 0; step < 40; step++) {
        history.step();
        assertEquals(
            Map.of(),
            history.broken,
            () ->
                history.broken
                    + ", after these steps, the last first:\n"
                    + String.join("\n", history.log.reversed()));
      }
    }
  }
}
