package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.Preconditions;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import io.helidon.http.ServerRequestHeaders;
import java.time.Duration;
import java.util.Optional;

/** What all writes of a single key take. */
record WriteParameters(
    Preconditions preconditions, Optional<RequestId> requestId, Duration timeout) {

  static WriteParameters of(
      QueryParameters parameters, ServerRequestHeaders headers, HttpLimits limits) {
    Preconditions preconditions = Preconditions.ofWrite(headers);
    Optional<RequestId> requestId = RequestIds.of(parameters, headers);
    if (requestId.isPresent() && preconditions.needsSeveralTries()) {
      throw Problem.of(
              ProblemType.BAD_HEADER,
              "With an Idempotency-Key or a writer give one version in If-Match, or * in"
                  + " If-None-Match: the shard remembers one condition for a key.")
          .asException();
    }
    return new WriteParameters(
        preconditions, requestId, RequestOptions.timeout(parameters, limits));
  }

  Condition condition() {
    return preconditions.shardCondition();
  }
}
