package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.chaos.admin.ClusterCredentials;
import dev.kvorum.chaos.checker.LinearizabilityChecker;
import dev.kvorum.chaos.checker.Verdict;
import dev.kvorum.chaos.history.History;
import dev.kvorum.chaos.history.Output;
import dev.kvorum.chaos.history.Recorder;
import dev.kvorum.chaos.outcome.Counts;
import dev.kvorum.chaos.outcome.Counts.Latency;
import dev.kvorum.chaos.outcome.WriteGaps;
import dev.kvorum.chaos.report.TextReport;
import dev.kvorum.chaos.run.ChaosRun;
import dev.kvorum.chaos.run.Load;
import dev.kvorum.chaos.run.Traffic;
import dev.kvorum.operator.OutOfTime;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * Clients that put, get and delete through the ingress, and never retry a request. {@link #judge}
 * stops them and checks their history.
 */
final class Clients implements AutoCloseable {

  /** The number of clients for changes that clients mustn't notice. */
  static final int MANY = 32;

  /** Enough keys for all shards, and few enough for several clients to use the same key. */
  private static final int KEYS = 40;

  private static final int STEADY_PER_SECOND = 100;
  private static final int DENSE_KEYS = 6;
  private static final int DENSE_PER_SECOND = 150;

  /**
   * How long a request may wait for a leader. Elections take seconds if a whole Kubernetes runs on
   * two busy cores. The longest wait is printed.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final Duration COMEBACK = Duration.ofMinutes(2);

  private static final int FAILURES_SHOWN = 10;

  /** The least number of answers for each client that proves anything. */
  private static final int ANSWERS_EACH_MIN = 3;

  private final TestCluster cluster;
  private final Load load;
  private final int keys;
  private final Recorder recorder = new Recorder();
  private final Traffic traffic;
  private final long begun;

  /** Where the keys are, and how clients get there. */
  private record Store(List<URI> ways, String keyspace, ClusterCredentials credentials) {

    Store(List<URI> ways, String keyspace) {
      this(ways, keyspace, ClusterCredentials.NONE);
    }
  }

  private Clients(TestCluster cluster, Store store, int keys, int clients, int perSecond) {
    this.cluster = cluster;
    this.keys = keys;
    long run = System.currentTimeMillis();
    this.load =
        new Load(
            store.ways(),
            clients,
            keys,
            perSecond,
            TIMEOUT,
            Load.Naming.HALF,
            "e2e/" + Long.toHexString(run) + "/",
            Optional.of(cluster.host()),
            store.keyspace(),
            store.credentials());
    this.traffic = new Traffic(load, run, recorder);
    awaitAnswers("before the clients began");
    this.begun = System.nanoTime();
    traffic.start();
  }

  /**
   * Starts the clients once every key can be read.
   *
   * @param perSecond operations of all clients together, as far as answers come that fast
   */
  static Clients begin(TestCluster cluster, int clients, int perSecond) {
    return begin(cluster, List.of(cluster.settings().ingress()), clients, perSecond);
  }

  /** Like {@link #begin(TestCluster, int, int)}; each connection uses one of these endpoints. */
  static Clients begin(TestCluster cluster, List<URI> ways, int clients, int perSecond) {
    return new Clients(cluster, new Store(ways, Load.DEFAULT_KEYSPACE), KEYS, clients, perSecond);
  }

  /** {@link #MANY} clients with the user's token, at a rate that can be judged after an hour. */
  static Clients as(TestUser user, Path scratch) throws IOException {
    Path token = Files.writeString(scratch.resolve("token"), user.token());
    var store =
        new Store(
            List.of(user.cluster().settings().ingress()),
            Load.DEFAULT_KEYSPACE,
            new ClusterCredentials(Optional.of(token), Optional.empty(), Optional.empty()));
    return new Clients(user.cluster(), store, KEYS, MANY, STEADY_PER_SECOND);
  }

  /** {@link #MANY} clients of another keyspace than the first. */
  static Clients inKeyspace(TestCluster cluster, String keyspace) {
    RunSettings settings = cluster.settings();
    return new Clients(
        cluster,
        new Store(List.of(settings.ingress()), keyspace),
        KEYS,
        MANY,
        settings.perSecond());
  }

  /**
   * Many clients on few keys, so that each key is written every few hundredths of a second, and the
   * length of a shard's outage is measured as precisely. Each connection uses one of the endpoints.
   * The total rate is low: if two processors carry a whole Kubernetes and a starting JVM, faster
   * clients would only measure each other.
   */
  static Clients dense(TestCluster cluster, List<URI> ways) {
    return new Clients(
        cluster, new Store(ways, Load.DEFAULT_KEYSPACE), DENSE_KEYS, MANY, DENSE_PER_SECOND);
  }

  /** Waits until there are enough answers for a meaningful check. */
  void awaitEnough() {
    Await.until(
        "the clients have enough answers",
        Await.LONG,
        () -> {
          long answered =
              Counts.of(between(recorder.history(), begun, System.nanoTime())).answered();
          return answered >= enough()
              ? Optional.empty()
              : Optional.of("%d of %d; %s".formatted(answered, enough(), traffic.errorCounts()));
        });
  }

  private long enough() {
    return (long) ANSWERS_EACH_MIN * load.clients();
  }

  /** Stops the clients, reads all keys, and checks the whole history. */
  Judged judge() {
    long told = System.nanoTime();
    close();
    long ended = System.nanoTime();
    History load = between(recorder.history(), begun, ended);
    SortedMap<String, Long> troubles = traffic.errorCounts();
    awaitAnswers("after the clients ended");
    Verdict verdict = new LinearizabilityChecker(ChaosRun.stepsMax(keys)).check(recorder.history());
    return new Judged(load, verdict, troubles, begun, told, ended);
  }

  /** Stops the clients unless they are stopped already. */
  @Override
  public void close() {
    try {
      traffic.stop();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }

  private static History between(History history, long from, long to) {
    return new History(
        history.operations().stream()
            .filter(each -> each.invokedAt() >= from && each.invokedAt() <= to)
            .toList());
  }

  private void awaitAnswers(String when) {
    try {
      if (!traffic.learnMode(COMEBACK) || traffic.readAll(COMEBACK).isEmpty()) {
        throw new OutOfTime("not all keys could be read " + when + ": " + traffic.errorCounts());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }

  /**
   * A period without successful writes of a key.
   *
   * @param from nanoseconds of {@link System#nanoTime}
   */
  record Gap(long millis, long from, String key) {

    /** Describes how long it was, and how long after that moment it began. */
    String sinceMoment(long moment) {
      return "%d ms (%.1f s in, %s)".formatted(millis, (from - moment) / 1e9, key);
    }
  }

  /** The results of the clients. Times are nanoseconds of {@link System#nanoTime}. */
  final class Judged {
    private final History history;
    private final Verdict verdict;
    private final SortedMap<String, Long> troubles;
    private final long from;
    private final long told;
    private final long to;

    /**
     * @param history of the clients, without the reads before and after the load
     * @param verdict on the whole history, with those reads
     * @param told when the clients were told to stop
     */
    private Judged(
        History history,
        Verdict verdict,
        SortedMap<String, Long> troubles,
        long from,
        long told,
        long to) {
      this.history = history;
      this.verdict = verdict;
      this.troubles = troubles;
      this.from = from;
      this.told = told;
      this.to = to;
    }

    History history() {
      return history;
    }

    Counts counts() {
      return Counts.of(history);
    }

    SortedMap<String, Long> troubles() {
      return troubles;
    }

    /**
     * The longest period in which clients tried to write a key and no write succeeded.
     *
     * @param since gaps that ended before this time don't count
     */
    Gap longestWriteGap(long since) {
      return WriteGaps.of(history, told, 0)
          .longestBetween(since, told)
          .map(gap -> new Gap(gap.nanos() / 1_000_000, gap.fromNanos(), gap.key()))
          .orElse(new Gap(0, told, "no key"));
    }

    /**
     * Prints the longest gap between writes of a key since a moment, and fails if it was longer.
     *
     * @param max far above the gap on a quiet machine
     */
    void noGapOver(Duration max, long since, String during) {
      Gap gap = longestWriteGap(since);
      cluster.figure(
          "%s: longest write gap %s (at most %d ms)",
          during, gap.sinceMoment(since), max.toMillis());
      assertTrue(gap.millis() <= max.toMillis(), () -> during + ": " + gap.sinceMoment(since));
    }

    /** Prints the results, and fails if a request failed or the history isn't linearizable. */
    void nothingFailed(String during) {
      Counts counts = counts();
      cluster.figure(
          "%s: failed requests %d (must be 0) of %d in %d s by %d clients",
          during,
          counts.failed() + counts.unknown(),
          counts.operations(),
          Duration.ofNanos(to - from).toSeconds(),
          load.clients());
      cluster.figure(
          "%s: slowest write %d ms, longest gap between writes of a key %s",
          during,
          Latency.ofWrites(history).maxNanos() / 1_000_000,
          longestWriteGap(from).sinceMoment(from));
      if (counts.failed() + counts.unknown() > 0) {
        cluster.figure("%s: %s", during, failures());
      }
      linearizable(during);
      assertEquals(
          0, counts.failed() + counts.unknown(), () -> during + ": failed requests: " + failures());
    }

    /** Prints the verdict, and fails if the history isn't linearizable or is too short. */
    void linearizable(String during) {
      cluster.figure("%s: history %s (must be Linearizable)", during, word());
      if (verdict instanceof Verdict.Violated violated) {
        throw new AssertionError(TextReport.of(violated));
      }
      assertTrue(verdict instanceof Verdict.Linearizable, () -> during + ": " + verdict);
      long answered = counts().answered();
      assertTrue(
          answered >= enough(),
          () -> during + ": only " + answered + " requests were answered: " + troubles);
    }

    /** The first failures, with their times in seconds since the clients began. */
    private String failures() {
      String first =
          history.operations().stream()
              .filter(
                  each ->
                      each.output() instanceof Output.Failed
                          || each.output() instanceof Output.Unknown)
              .limit(FAILURES_SHOWN)
              .map(
                  each ->
                      "%.1f s %s %s"
                          .formatted(
                              (each.invokedAt() - from) / 1e9,
                              each.input().text(),
                              each.output().text()))
              .collect(Collectors.joining(", "));
      return troubles + "; first: " + first;
    }

    private String word() {
      return verdict.getClass().getSimpleName();
    }
  }
}
