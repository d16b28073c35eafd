package dev.kvorum.kvnode.cli.bench;

import dev.kvorum.client.http.Endpoint;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;

/** Runs a {@link BenchPlan}. */
final class BenchRun {

  /** After the last timeout, threads get this long to end on a busy machine. */
  private static final long LAST_WORD_NANOS = Duration.ofSeconds(5).toNanos();

  private final BenchPlan benchPlan;
  private final BenchStats benchStats;
  private final BenchProgress benchProgress;

  BenchRun(BenchPlan benchPlan, BenchStats benchStats, BenchProgress benchProgress) {
    this.benchPlan = benchPlan;
    this.benchStats = benchStats;
    this.benchProgress = benchProgress;
  }

  /** Writes every key once, and leaves the latencies in the {@link BenchStats}. */
  BenchResult fill() {
    benchProgress.filling();
    benchStats.reset();
    Duration cpu = cpu();
    SequentialFill sequentialFill = new SequentialFill(benchPlan.load().keys());
    List<Thread> threads = start(connection -> sequentialFill);
    ProgressInterval progressInterval = new ProgressInterval(System.nanoTime());
    while (isAnyAlive(threads)) {
      joinUntil(threads, progressInterval.next());
      if (isAnyAlive(threads)) {
        benchProgress.print(benchStats, progressInterval.passed());
      }
    }
    sequentialFill.ended();
    benchStats.takeInterval();
    return new BenchResult(
        benchStats.counts(), sequentialFill.took(), cpu().minus(cpu), sequentialFill.perSecond());
  }

  /** Warms up, measures, and leaves the latencies in the {@link BenchStats}. */
  BenchResult measure() {
    // Reset before the first request: without a warm-up every response counts.
    benchStats.reset();
    long begin = System.nanoTime();
    long measureFrom = begin + benchPlan.warmUp().toNanos();
    long end = measureFrom + benchPlan.duration().toNanos();
    long giveUp = end + benchPlan.timeout().toNanos();
    List<Thread> threads =
        start(
            connection ->
                new UniformRequests(
                    benchPlan.load(), schedule(begin, connection), end, giveUp, benchStats));
    if (benchPlan.warmUp().isPositive()) {
      benchProgress.warmingUp();
      waitUntil(measureFrom);
      benchStats.reset();
    }
    benchProgress.measuring();
    Duration cpu = cpu();
    ProgressInterval progressInterval = new ProgressInterval(measureFrom);
    for (long tick = progressInterval.next(); tick - end < 0; tick = progressInterval.next()) {
      waitUntil(tick);
      benchProgress.print(benchStats, progressInterval.passed());
    }
    waitUntil(end);
    benchStats.endGap(end);
    benchStats.takeInterval();
    BenchResult benchResult =
        new BenchResult(benchStats.counts(), benchPlan.duration(), cpu().minus(cpu), List.of());
    joinUntil(threads, giveUp + benchPlan.timeout().toNanos() + LAST_WORD_NANOS);
    benchStats.takeInterval();
    return benchResult;
  }

  private RequestSchedule schedule(long begin, int connection) {
    return benchPlan.rate().isPresent()
        ? RequestSchedule.constantRate(
            begin, benchPlan.rate().getAsInt(), connection, benchPlan.connections())
        : RequestSchedule.closedLoop();
  }

  /**
   * Spreads the connections over half as many threads as there are processors; the servers may need
   * the others.
   */
  private List<Thread> start(IntFunction<RequestSource> requestsOf) {
    int processors = Runtime.getRuntime().availableProcessors();
    int loops = Math.clamp(processors / 2, 1, benchPlan.connections());
    ByteBuffer value = RequestTemplate.value(benchPlan.load());
    List<List<BenchConnection>> connectionsByLoop = new ArrayList<>();
    for (int loop = 0; loop < loops; loop++) {
      connectionsByLoop.add(new ArrayList<>());
    }
    for (int number = 0; number < benchPlan.connections(); number++) {
      Endpoint endpoint = benchPlan.endpoints().get(number % benchPlan.endpoints().size());
      connectionsByLoop
          .get(number % loops)
          .add(
              new BenchConnection(
                  endpoint, benchPlan.load(), value, requestsOf.apply(number), benchStats));
    }
    return connectionsByLoop.stream()
        .map(
            share ->
                Thread.ofPlatform()
                    .daemon()
                    .name("bench-loop")
                    .start(new EventLoop(share, benchPlan.timeout())))
        .toList();
  }

  private static Duration cpu() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }

  private static void waitUntil(long nanoTime) {
    for (long left = nanoTime - System.nanoTime(); left > 0; left = nanoTime - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }

  private static boolean isAnyAlive(List<Thread> threads) {
    return threads.stream().anyMatch(Thread::isAlive);
  }

  private static void joinUntil(List<Thread> threads, long nanoTime) {
    try {
      for (Thread thread : threads) {
        thread.join(Duration.ofNanos(Math.max(1, nanoTime - System.nanoTime())));
      }
    } catch (InterruptedException stopped) {
      // The process is ending; connections are daemons and end with it.
      Thread.currentThread().interrupt();
    }
  }
}
