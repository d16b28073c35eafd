package dev.kvorum.kvnode.sim;

import dev.kvorum.kvnode.sim.world.EventQueue;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;

/**
 * Runs many seeds on all cores, each on one thread, and prints how to replay a failing one.
 *
 * <p>It keeps only totals of finished seeds, so its memory doesn't grow with their number.
 */
final class SeedRunner {

  private static final Path TRACES = Path.of("target", "sim");
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  /** For one seed, which usually takes seconds. Not by the clock: the machine may be busy. */
  private static final Duration CPU_MAX = Duration.ofMinutes(10);

  private record RunningSeed(Scenario scenario, long beganCpuNanos) {}

  private final AtomicLong next;
  private final LongPredicate isWanted;
  private final LongFunction<Scenario> scenarios;
  private final Function<Scenario, RunTotals> simulation;
  private final Duration cpuMax;
  private final SeedProgress seedProgress;
  private final Map<Thread, RunningSeed> running = new ConcurrentHashMap<>();
  private volatile boolean hasEnded;

  private SeedRunner(long from, LongPredicate isWanted, LongFunction<Scenario> scenarios) {
    this(
        from,
        isWanted,
        scenarios,
        scenario -> Simulation.run(scenario, Trace.SILENT).totals(),
        CPU_MAX,
        System.out);
  }

  SeedRunner(
      long from,
      LongPredicate isWanted,
      LongFunction<Scenario> scenarios,
      Function<Scenario, RunTotals> simulation,
      Duration cpuMax,
      PrintStream out) {
    next = new AtomicLong(from);
    this.isWanted = isWanted;
    this.scenarios = scenarios;
    this.simulation = simulation;
    this.cpuMax = cpuMax;
    seedProgress = new SeedProgress(out);
  }

  /**
   * Runs a number of seeds, reports each failure at once, prints the totals, and throws if a seed
   * has failed. It begins no more seeds after {@link SeedProgress#FAILED_MAX} failures, or when the
   * time is over.
   */
  static RunTotals run(long from, long count, Duration time, LongFunction<Scenario> scenarios) {
    long begun = System.nanoTime();
    LongPredicate isWanted =
        seed ->
            seed - from < count && Duration.ofNanos(System.nanoTime() - begun).compareTo(time) < 0;
    return new SeedRunner(from, isWanted, scenarios).runAll();
  }

  RunTotals runAll() {
    SimFailure.check(
        "false".equals(System.getProperty("jdk.trackAllThreads")),
        "the JVM needs -Djdk.trackAllThreads=false, or the threads of dead nodes keep every finished seed in the heap");
    List<FutureTask<Void>> workers = new ArrayList<>();
    for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
      workers.add(new FutureTask<>(this::work, null));
      Thread.ofPlatform().daemon().name("seeds-" + i).start(workers.getLast());
    }
    try {
      for (FutureTask<Void> worker : workers) {
        await(worker);
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException("a failure of a seed is caught where it is run", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    } finally {
      hasEnded = true;
    }
    return seedProgress.conclude();
  }

  private void await(FutureTask<Void> worker) throws ExecutionException, InterruptedException {
    while (true) {
      try {
        running.forEach(this::checkCpuTime);
        worker.get(1, TimeUnit.SECONDS);
        return;
      } catch (TimeoutException | OutOfMemoryError _) {
        // A seed that fills the heap fails on its own thread.
      }
    }
  }

  /** An endless seed can't be stopped, so it ends the whole run. */
  private void checkCpuTime(Thread thread, RunningSeed seed) {
    if (THREADS.getThreadCpuTime(thread.threadId()) - seed.beganCpuNanos() > cpuMax.toNanos()) {
      var endless =
          new IllegalStateException("no end after " + cpuMax.toSeconds() + " s of CPU time");
      endless.setStackTrace(thread.getStackTrace());
      seedProgress.failed(words(seed.scenario(), endless));
      seedProgress.conclude();
    }
  }

  private void work() {
    for (long seed = next.getAndIncrement(); isWanted.test(seed); seed = next.getAndIncrement()) {
      if (hasEnded || seedProgress.hasTooManyFailures()) {
        return;
      }
      Scenario scenario = scenarios.apply(seed);
      running.put(
          Thread.currentThread(), new RunningSeed(scenario, THREADS.getCurrentThreadCpuTime()));
      try {
        seedProgress.passed(simulation.apply(scenario));
      } catch (RuntimeException | Error e) {
        seedProgress.failed(words(scenario, e));
      } finally {
        running.remove(Thread.currentThread());
      }
    }
  }

  /** Runs one seed and writes a trace of all events. */
  static RunTotals replay(Scenario scenario) {
    Path file = TRACES.resolve("seed-" + scenario.streams().seed() + ".log");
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
    return "seed %d: %s%n  replay with a trace: mvn -pl kvnode/core -am test -Dtest=SimulationTest#keepsItsPromisesUnderFaults -Dsim.kind=%s -Dsim.seed=%d -Dsim.seconds=%d"
        .formatted(
            scenario.streams().seed(),
            reason(failure),
            scenario.streams().kind(),
            scenario.streams().seed(),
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
