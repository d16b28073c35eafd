package dev.kvorum.kvnode.sim;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.JavaProcess;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class SeedRunnerTest {

  private static final String REPLAY = "-Dsim.kind=DECEIVED -Dsim.seed=7 -Dsim.seconds=10";

  @Test
  void aSeedThatFillsTheHeapIsNamed() {
    String failure =
        failureOf(
            Duration.ofMinutes(1),
            () -> {
              throw new OutOfMemoryError("Java heap space");
            });
    assertTrue(failure.contains("OutOfMemoryError") && failure.contains(REPLAY), failure);
  }

  @Test
  void anEndlessSeedIsNamed() {
    var isOver = new AtomicBoolean();
    try {
      String failure =
          failureOf(
              Duration.ofMillis(100),
              () -> {
                while (!isOver.get()) {
                  Thread.onSpinWait();
                }
              });
      assertTrue(failure.contains("no end after") && failure.contains(REPLAY), failure);
    } finally {
      isOver.set(true);
    }
  }

  @Test
  void aJvmThatWouldKeepFinishedSeedsIsRefused() throws Exception {
    Process process =
        JavaProcess.of(List.of(), TrackingThreads.class.getName(), List.of())
            .redirectErrorStream(true)
            .start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertTrue(said.contains("needs -Djdk.trackAllThreads=false"), said);
  }

  /** Runs no seed, without the option. */
  static final class TrackingThreads {
    private TrackingThreads() {}

    public static void main(String[] args) {
      System.clearProperty("jdk.trackAllThreads");
      SeedRunner.run(1, 0, Duration.ZERO, seed -> Scenario.of(seed, 1));
    }
  }

  private static String failureOf(Duration cpuMax, Runnable simulation) {
    var runner =
        new SeedRunner(
            7,
            seed -> seed == 7,
            seed -> Scenario.of(Scenario.Kind.DECEIVED, seed, 10),
            _ -> {
              simulation.run();
              return new RunTotals();
            },
            cpuMax,
            new PrintStream(OutputStream.nullOutputStream()));
    return assertThrows(SimFailure.class, runner::runAll).getMessage();
  }
}
