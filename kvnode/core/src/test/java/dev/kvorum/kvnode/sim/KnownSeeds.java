package dev.kvorum.kvnode.sim;

import java.util.List;
import java.util.stream.LongStream;

/** Seeds that are known to pass: if one fails, the change under test is the cause. */
public final class KnownSeeds {

  /** The seeds of each kind: from 1 to this. */
  public static final int COUNT = 200;

  /** The simulated time of each seed. */
  public static final int SECONDS = 10;

  private KnownSeeds() {}

  /** Runs as many seeds of each kind as the argument says. Exits with 1 if a seed fails. */
  public static void main(String[] args) {
    List<Long> seeds = LongStream.rangeClosed(1, Long.parseLong(args[0])).boxed().toList();
    int exitCode = 0;
    for (Scenario.Kind kind : SimulationTest.kinds()) {
      try {
        SimulationTest.runs(kind, seeds, SECONDS);
      } catch (RuntimeException | AssertionError e) {
        e.printStackTrace(System.out);
        exitCode = 1;
      }
    }
    System.exit(exitCode);
  }
}
