package dev.kvorum.kvnode.cli.shell;

import static dev.kvorum.client.Option.consistency;
import static dev.kvorum.client.Option.maxStaleness;
import static dev.kvorum.client.Option.r;

import dev.kvorum.client.Consistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The consistency of reads, and how many replicas answer. */
public final class ConsistencyOption {

  enum Level {
    LINEARIZABLE,
    LEASE,
    STALE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Option(
      names = "--consistency",
      paramLabel = "LEVEL",
      description = "One of ${COMPLETION-CANDIDATES}. Default: linearizable.")
  private Optional<Level> level = Optional.empty();

  @Option(
      names = "--max-staleness",
      paramLabel = "TIME",
      converter = Durations.class,
      description = "With --consistency stale: refuse an answer that is older, for example 500ms.")
  private Optional<Duration> maxStaleness = Optional.empty();

  @Option(
      names = "--r",
      paramLabel = "REPLICAS",
      description =
          "In a leaderless keyspace, the replicas that answer: one of ${COMPLETION-CANDIDATES}."
              + " Default: quorum. A single one may have an old value.")
  private Optional<ReplicaCount> replicas = Optional.empty();

  /** The options of a call. */
  public dev.kvorum.client.Option[] options() {
    check();
    var options = new ArrayList<dev.kvorum.client.Option>();
    level.ifPresent(asked -> options.add(consistency(Consistency.valueOf(asked.name()))));
    maxStaleness.ifPresent(time -> options.add(maxStaleness(time)));
    replicas.ifPresent(count -> options.add(r(count.replicas())));
    return options.toArray(new dev.kvorum.client.Option[0]);
  }

  public void checkFits(RangeOptions range) {
    if (range.isSnapshot() && options().length > 0) {
      throw CommandFailedException.usage(
          "--snapshot takes no --consistency or --r", "A snapshot is always linearizable.");
    }
  }

  private void check() {
    boolean stale = level.equals(Optional.of(Level.STALE));
    if (maxStaleness.isPresent() && !stale) {
      throw CommandFailedException.usage(
          "--max-staleness goes with --consistency stale", "The other levels are never stale.");
    }
  }

  /** The same as parameters of a query, already encoded. */
  public List<String> parameters() {
    check();
    List<String> parameters = new ArrayList<>();
    level.ifPresent(asked -> parameters.add("consistency=" + asked));
    maxStaleness.ifPresent(time -> parameters.add("max-staleness=" + time.toMillis() + "ms"));
    replicas.ifPresent(count -> parameters.add("r=" + count));
    return parameters;
  }
}
