package dev.kvorum.kvnode.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;

/**
 * Runs many seeds on all cores, each on one thread, and prints how to replay a failing one.
 *
 * <p>It keeps only totals of finished seeds, so its memory doesn't grow with their number.
 */
final class SeedRunner {

  private static final Path TRACES = Path.of("target", "sim");

  private final AtomicLong next;
  private final LongPredicate isWanted;
  private final LongFunction<Scenario> scenarios;
  private final SeedProgress seedProgress = new SeedProgress(System.out);

  private SeedRunner(long from, LongPredicate isWanted, LongFunction<Scenario> scenarios) {
    next = new AtomicLong(from);
    this.isWanted = isWanted;
    this.scenarios = scenarios;
  }

  /**
   * Runs a number of seeds, reports each failure at once, prints the totals, and throws if a seed
   * has failed. It begins no more seeds after {@link SeedProgress#FAILED_MAX} failures.
   */
  static RunTotals run(long from, long count, LongFunction<Scenario> scenarios) {
    return new SeedRunner(from, seed -> seed < from + count, scenarios).runAll();
  }

  /** As above, for as many seeds as can begin within a time. */
  static RunTotals run(long from, Duration time, LongFunction<Scenario> scenarios) {
    long end = System.nanoTime() + time.toNanos();
    return new SeedRunner(from, _ -> System.nanoTime() < end, scenarios).runAll();
  }

  private RunTotals runAll() {
    int cores = Runtime.getRuntime().availableProcessors();
    try (ExecutorService threads = Executors.newFixedThreadPool(cores)) {
      List<Future<?>> workers = new ArrayList<>();
      for (int i = 0; i < cores; i++) {
        workers.add(threads.submit(this::work));
      }
      for (Future<?> worker : workers) {
        worker.get();
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException("a failure of a seed is caught where it is run", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
    return seedProgress.conclude();
  }

  private void work() {
    for (long seed = next.getAndIncrement(); isWanted.test(seed); seed = next.getAndIncrement()) {
      if (seedProgress.hasTooManyFailures()) {
        return;
      }
      Scenario scenario = scenarios.apply(seed);
      try {
        seedProgress.passed(Simulation.run(scenario, Trace.SILENT).totals());
      } catch (RuntimeException | AssertionError | PowerCut e) {
        seedProgress.failed(words(scenario, e));
      }
    }
  }

  /** Runs one seed and writes a trace of all events. */
  static RunTotals replay(Scenario scenario) {
    Path file = TRACES.resolve("seed-" + scenario.seed() + ".log");
    try {
      Files.createDirectories(TRACES);
      try (Writer text = Files.newBufferedWriter(file)) {
        text.write(scenario + "\n");
        System.out.println("trace: " + file.toAbsolutePath());
        return Simulation.run(scenario, text).totals();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String words(Scenario scenario, Throwable failure) {
    return "seed %d: %s%n  replay with a trace: mvn -pl kvnode/core -am test -Dtest=SimulationTest#keepsItsPromisesUnderFaults -Dsurefire.failIfNoSpecifiedTests=false -Dsim.kind=%s -Dsim.seed=%d -Dsim.seconds=%d"
        .formatted(
            scenario.seed(),
            reason(failure),
            scenario.kind(),
            scenario.seed(),
            scenario.nanos() / EventQueue.SECOND);
  }

  private static String reason(Throwable failure) {
    var reason = new StringBuilder(failure.toString());
    if (!(failure instanceof SimFailure)) {
      where(failure, reason);
    }
    for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
      reason.append("\n  caused by ").append(cause);
      where(cause, reason);
    }
    return reason.toString();
  }

  private static void where(Throwable failure, StringBuilder reason) {
    for (int i = 0; i < Math.min(6, failure.getStackTrace().length); i++) {
      reason.append("\n      at ").append(failure.getStackTrace()[i]);
    }
  }
}
