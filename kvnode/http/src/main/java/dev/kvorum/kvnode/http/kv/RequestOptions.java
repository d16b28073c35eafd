package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import java.time.Duration;
import java.util.Optional;

/**
 * The query parameters that all operations on keys share: consistency and timeout.
 *
 * <pre>{@code
 * curl 'http://127.0.0.1:8081/kv/default/a?consistency=stale&max-staleness=500ms'
 * curl 'http://127.0.0.1:8081/kv/default/a?timeout=2s'
 * }</pre>
 */
final class RequestOptions {

  /** The largest {@code max-staleness}. */
  private static final Duration STALENESS_MAX = Duration.ofHours(1);

  private RequestOptions() {}

  /** The request's own timeout, or the default. */
  static Duration timeout(QueryParameters queryParameters, HttpLimits limits) {
    return timeout(queryParameters, limits, limits.timeouts().request());
  }

  static Duration timeout(QueryParameters queryParameters, HttpLimits limits, Duration byDefault) {
    return queryParameters.duration("timeout", limits.timeouts().requestMax()).orElse(byDefault);
  }

  /**
   * How many replicas have to take a write or answer a read. Only leaderless keyspaces take {@code
   * one}: a leader's followers can't say by themselves what was written.
   *
   * @param name {@code w} or {@code r}
   */
  static boolean isOne(
      String name, QueryParameters queryParameters, KeyValueStore store, String keyspace) {
    return switch (queryParameters.text(name).orElse("quorum")) {
      case "quorum" -> false;
      case "one" -> {
        if (hasRaft(store, keyspace)) {
          throw QueryParameters.bad(
              name, "takes one in leaderless keyspaces only: leave it out, or write quorum.");
        }
        yield true;
      }
      case String text ->
          throw QueryParameters.bad(
              name, "is one or quorum, not '" + QueryParameters.quoted(text) + "'.");
    };
  }

  /** For a read: by {@code r}, or by {@code consistency}. */
  static Consistency consistency(
      QueryParameters queryParameters, KeyValueStore store, String keyspace) {
    if (!queryParameters.has("r")) {
      return consistency(queryParameters);
    }
    if (queryParameters.has("consistency") || queryParameters.has("max-staleness")) {
      throw QueryParameters.bad("r", "says the same as consistency: give one of them.");
    }
    return isOne("r", queryParameters, store, keyspace)
        ? new Consistency.Stale(Optional.empty())
        : Consistency.LINEARIZABLE;
  }

  /** Asks twice, since the layout may come from a newer map. */
  private static boolean hasRaft(KeyValueStore store, String keyspace) {
    return !store.isLeaderless(keyspace)
        && store.layout(keyspace).isPresent()
        && !store.isLeaderless(keyspace);
  }

  private static Consistency consistency(QueryParameters queryParameters) {
    Consistency consistency =
        queryParameters
            .text("consistency")
            .map(text -> named(text, queryParameters))
            .orElse(Consistency.LINEARIZABLE);
    if (queryParameters.has("max-staleness") && !(consistency instanceof Consistency.Stale)) {
      throw QueryParameters.bad("max-staleness", "is only for consistency=stale.");
    }
    return consistency;
  }

  private static Consistency named(String text, QueryParameters queryParameters) {
    return switch (text) {
      case "linearizable" -> Consistency.LINEARIZABLE;
      case "lease" -> new Consistency.Lease();
      case "stale" -> new Consistency.Stale(maxStaleness(queryParameters));
      default ->
          throw QueryParameters.bad(
              "consistency",
              "is linearizable, lease or stale, not '" + QueryParameters.quoted(text) + "'.");
    };
  }

  private static Optional<Duration> maxStaleness(QueryParameters queryParameters) {
    return queryParameters.duration("max-staleness", STALENESS_MAX);
  }
}
