package dev.kvorum.kvnode.cli.bench;

import dev.kvorum.client.http.ExpectedAnswer;
import dev.kvorum.client.http.ProblemDetail;
import java.util.Optional;

/** The operations; each kind is measured by itself. */
enum BenchOperation {
  PUT,
  GET;

  /** Empty for a success; a get of a missing key is one. */
  Optional<ProblemDetail> problemIn(ResponseParser response) {
    return switch (this) {
      case PUT -> response.problem(ExpectedAnswer.KEY_WRITTEN);
      case GET -> response.problem(ExpectedAnswer.VALUE).filter(problem -> !problem.isMissingKey());
    };
  }
}
