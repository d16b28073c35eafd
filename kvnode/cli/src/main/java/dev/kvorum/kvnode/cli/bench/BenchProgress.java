package dev.kvorum.kvnode.cli.bench;

import java.io.PrintStream;
import java.time.Duration;

/** Prints the progress of a run on the screen. */
record BenchProgress(BenchPlan plan, PrintStream screen) {

  void filling() {
    screen.println("writing " + plan.load().keys() + " keys, each once");
  }

  void warmingUp() {
    screen.println("warming up for " + plan.warmUp().toSeconds() + " s");
  }

  /** Scripts wait for this line. */
  void measuring() {
    screen.println(
        "measuring for "
            + plan.duration().toSeconds()
            + " s over "
            + plan.connections()
            + " connections");
  }

  /** The figures since the last call. */
  void print(BenchStats benchStats, Duration since) {
    screen.println("  " + BenchReport.progress(benchStats.takeInterval(), since, benchStats));
  }
}
