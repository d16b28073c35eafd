package dev.kvorum.kvnode.sim;

import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/** Collects and prints the results of many seeds. Any thread. */
final class SeedProgress {

  /** After this many failures the run stops: they probably have one cause. */
  static final int FAILED_MAX = 20;

  private static final long LINE_EVERY_NANOS = 20 * SECOND;

  private final PrintStream out;
  private final long began = System.nanoTime();
  private final RunTotals runTotals = new RunTotals();
  private final List<String> failures = new ArrayList<>();
  private long lastLineNanos = began;

  SeedProgress(PrintStream out) {
    this.out = out;
  }

  synchronized void passed(RunTotals run) {
    runTotals.add(run);
    long now = System.nanoTime();
    if (now - lastLineNanos >= LINE_EVERY_NANOS) {
      lastLineNanos = now;
      out.println(line(now));
    }
  }

  synchronized void failed(String words) {
    failures.add(words);
    out.println("FAILED " + words);
  }

  synchronized boolean hasTooManyFailures() {
    return failures.size() >= FAILED_MAX;
  }

  /** Prints the totals, and throws if a seed has failed. */
  synchronized RunTotals conclude() {
    out.print(runTotals.table());
    out.println(runTotals.line(failures.size(), System.nanoTime() - began));
    if (!failures.isEmpty()) {
      throw new SimFailure(failures.size() + " seeds failed:\n" + String.join("\n", failures));
    }
    return runTotals;
  }

  private String line(long now) {
    return "%d seeds passed, %d failed, %.1f simulated hours in %.0f min"
        .formatted(
            runTotals.seeds(), failures.size(), runTotals.simulatedHours(), (now - began) / 60e9);
  }
}
