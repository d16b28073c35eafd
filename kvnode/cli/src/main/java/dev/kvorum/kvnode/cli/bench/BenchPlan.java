package dev.kvorum.kvnode.cli.bench;

import dev.kvorum.client.http.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/**
 * The settings of a run.
 *
 * @param endpoints over which connections are spread, in turn
 * @param timeout for a connection and for an answer
 * @param load what the connections send
 * @param rate operations a second of all connections together; without one, each sends the next as
 *     soon as the last was answered
 * @param duration of what is measured; the warm-up comes before it
 */
public record BenchPlan(
    List<Endpoint> endpoints,
    Duration timeout,
    Load load,
    int connections,
    OptionalInt rate,
    Duration warmUp,
    Duration duration) {

  /** The number of operations of a run at a constant rate. */
  long planned() {
    return Math.round(
        rate.orElse(0) * (double) duration.toNanos() / Duration.ofSeconds(1).toNanos());
  }

  /**
   * @param readPercent how many of a hundred operations are reads
   * @param keys how many there are; each is drawn as often as any other
   * @param readParameters for the query of reads, encoded
   */
  public record Load(
      String keyspace, int readPercent, int keys, int valueBytes, List<String> readParameters) {}
}
