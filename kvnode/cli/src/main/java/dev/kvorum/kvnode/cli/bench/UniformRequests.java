package dev.kvorum.kvnode.cli.bench;

import java.util.Optional;
import java.util.SplittableRandom;

/** Reads and writes of one connection; each key is drawn as often as any other. */
final class UniformRequests implements RequestSource {

  private static final int PERCENT = 100;

  private final BenchPlan.Load load;
  private final RequestSchedule requestSchedule;
  private final long end;
  private final long giveUp;
  private final BenchStats benchStats;
  private final SplittableRandom random = new SplittableRandom();

  /**
   * @param end no operation is due then or later
   * @param giveUp operations that have not begun by then are skipped and counted
   */
  UniformRequests(
      BenchPlan.Load load,
      RequestSchedule requestSchedule,
      long end,
      long giveUp,
      BenchStats benchStats) {
    this.load = load;
    this.requestSchedule = requestSchedule;
    this.end = end;
    this.giveUp = giveUp;
    this.benchStats = benchStats;
  }

  @Override
  public Optional<BenchRequest> next() {
    long start = requestSchedule.nextStartNanos();
    while (start - end < 0) {
      long now = System.nanoTime();
      if (now - end >= 0) {
        benchStats.behind();
      }
      if (now - giveUp < 0) {
        return Optional.of(new BenchRequest(operation(), random.nextInt(load.keys()), start));
      }
      start = requestSchedule.nextStartNanos();
    }
    return Optional.empty();
  }

  private BenchOperation operation() {
    return random.nextInt(PERCENT) < load.readPercent() ? BenchOperation.GET : BenchOperation.PUT;
  }
}
