package dev.kvorum.kvnode.standby;

import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.shard.route.Parallel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Compares the sums of a source and its standby, once a day and before a switch (safety rule F4).
 * It reads both on other threads, while the rounds go on.
 */
final class SumComparison implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofDays(1);
  private static final Duration RETRY = Duration.ofMinutes(10);

  private final Link link;
  private Optional<Running> running = Optional.empty();
  private long retryAtNanos;
  private long equalAtMillis;

  /**
   * @param sums of the source and of the standby
   */
  private record Running(
      SourceCut source, OpenCut standby, CompletableFuture<List<RowChecksum>> sums) {}

  /** How a comparison has ended. */
  sealed interface Result {
    record Equal() implements Result {}

    record Different(String how) implements Result {}

    record Failed(String why) implements Result {}
  }

  SumComparison(Link link) {
    this.link = link;
    retryAtNanos = link.clock().nanos();
  }

  /** The date of the last moment at which this has found equal sums; 0 before. */
  long equalAtMillis() {
    return equalAtMillis;
  }

  boolean isRunning() {
    return running.isPresent();
  }

  boolean hasResult() {
    return running.filter(each -> each.sums().isDone()).isPresent();
  }

  boolean isDue(Standby standby, long nowMillis) {
    long lastMillis = equalAtMillis == 0 ? standby.comparedAtMillis() : equalAtMillis;
    return Math.abs(nowMillis - lastMillis) >= INTERVAL.toMillis()
        && link.clock().nanos() - retryAtNanos >= 0;
  }

  /**
   * @param source the cut that the standby has just settled. It is closed at the end
   */
  void begin(SourceCut source, long standby) {
    OpenCut own;
    try {
      own = new OpenCut(link, link.target(), standby, 1);
    } catch (SiteException e) {
      source.close();
      throw e;
    }
    Supplier<List<RowChecksum>> sums =
        () -> Parallel.map(List.of(source.rows(), own), SumComparison::sumAndClose, link.threads());
    running =
        Optional.of(new Running(source, own, CompletableFuture.supplyAsync(sums, link.threads())));
  }

  private static RowChecksum sumAndClose(OpenCut cut) {
    try (cut) {
      return cut.sumOfPermanentKeys();
    }
  }

  /** Gives each result once. */
  Optional<Result> takeResult() {
    if (!hasResult()) {
      return Optional.empty();
    }
    Running ended = running.orElseThrow();
    running = Optional.empty();
    if (ended.sums().isCompletedExceptionally()
        && ended.sums().exceptionNow() instanceof SiteException failure) {
      retryAtNanos = link.clock().nanos() + RETRY.toNanos();
      return Optional.of(
          new Result.Failed(
              "the sums of both sides could not be compared: " + failure.getMessage()));
    }
    List<RowChecksum> sums = ended.sums().join();
    if (!areEqual(sums)) {
      return Optional.of(
          new Result.Different(
              "its keys differ from the source's. Without a TTL, the source has %s, and the standby %s"
                  .formatted(sums.getFirst(), sums.getLast())));
    }
    equalAtMillis = ended.source().moment().earliestMillis();
    return Optional.of(new Result.Equal());
  }

  private static boolean areEqual(List<RowChecksum> sums) {
    return sums.getFirst().equals(sums.getLast());
  }

  @Override
  public void close() {
    running.ifPresent(
        each -> {
          each.source().close();
          each.standby().close();
        });
  }
}
