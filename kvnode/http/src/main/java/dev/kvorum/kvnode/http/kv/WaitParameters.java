package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.http.common.EntityTags;
import dev.kvorum.kvnode.http.common.Preconditions;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import java.time.Duration;
import java.util.Optional;

/**
 * The query parameters of a request that may wait for its key.
 *
 * @param time how long it waits at most
 * @param waited how long its client has waited in earlier requests
 */
record WaitParameters(Duration time, Duration waited) {

  static final String WAIT = "wait";
  static final String WAITED = "waited";

  /** Half of the time for which a shard remembers a request, so that it knows each repeat. */
  private static final Duration TIME_MAX = Duration.ofMinutes(5);

  private static final Duration WAITED_MAX = Duration.ofDays(3650);

  /** Empty if the put doesn't wait. */
  static Optional<WaitParameters> ofPut(QueryParameters parameters, Preconditions preconditions) {
    Optional<WaitParameters> wait = of(parameters);
    if (wait.isPresent() && preconditions.noneMatch().filter(EntityTags::any).isEmpty()) {
      throw QueryParameters.bad(
          WAIT, "lets a put wait until its key is free: send the header If-None-Match: * too.");
    }
    if (wait.isEmpty() && parameters.has(WAITED)) {
      throw QueryParameters.bad(WAITED, "keeps the place of a put that waits: give wait too.");
    }
    return wait;
  }

  /** Empty if the get doesn't wait. */
  static Optional<WaitParameters> ofGet(
      QueryParameters parameters, Preconditions preconditions, Consistency consistency) {
    Optional<WaitParameters> wait = of(parameters);
    if (wait.isEmpty()) {
      return wait;
    }
    if (consistency instanceof Consistency.Stale) {
      throw QueryParameters.bad(
          WAIT,
          "needs a current read, as an older version differs too: leave out consistency and r.");
    }
    if (preconditions.match().isPresent()
        || preconditions.noneMatch().filter(tags -> !tags.wellFormed()).isPresent()) {
      throw Problem.of(
              ProblemType.BAD_HEADER,
              "A get that waits takes no If-Match. Name the version that you have in If-None-Match,"
                  + " with its quotes, such as \"7\".")
          .asException();
    }
    return wait;
  }

  private static Optional<WaitParameters> of(QueryParameters parameters) {
    return parameters
        .duration(WAIT, TIME_MAX)
        .map(
            time ->
                new WaitParameters(
                    time, parameters.duration(WAITED, WAITED_MAX).orElse(Duration.ZERO)));
  }
}
