package dev.kvorum.kvnode.warmup;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class CompilerProgressTest {

  private final CompilerProgress progress = new CompilerProgress(sample(0, 3_000, 0));

  @Test
  void itEndsWhenRequestsNoLongerKeepTheCompilersBusy() {
    assertFalse(progress.hasEnded(sample(2_000, 4_500, 5_000)));
    assertFalse(progress.hasEnded(sample(4_000, 4_800, 10_000)));
    assertTrue(progress.hasEnded(sample(6_000, 4_900, 15_000)));
  }

  @Test
  void idleCompilersMeanNothingAfterFewRequestsOrAShortTime() {
    assertFalse(progress.hasEnded(sample(500, 3_000, 5_000)));
    assertFalse(progress.hasEnded(sample(9_000, 3_000, 100)));
  }

  private static CompilerProgress.Sample sample(long millis, long compileMillis, long requests) {
    return new CompilerProgress.Sample(
        Duration.ofMillis(millis).toNanos(), Duration.ofMillis(compileMillis).toNanos(), requests);
  }
}
