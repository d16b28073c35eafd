package dev.kvorum.client.http;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Three endpoints, and the ways in which an attempt fails at them. */
final class Failures {

  static final Endpoint A = new Endpoint("a", 1);
  static final Endpoint B = new Endpoint("b", 1);
  static final Endpoint C = new Endpoint("c", 1);
  static final Endpoints ALL = new Endpoints(List.of(A, B, C), Duration.ofSeconds(1));
  static final Failure UNREACHABLE =
      new Failure.Unreachable(new Endpoints.NoneReachable(List.of()));

  private Failures() {}

  static Failure lost(Endpoint endpoint) {
    return new Failure.Lost(endpoint, new IOException("lost"));
  }

  static Failure fromNode(Endpoint endpoint, int status, String type) {
    return answered(
        endpoint, new ProblemDetail(status, type, type, "", AnswerJudge.outcomeOf(status)));
  }

  static Failure fromProxy(Endpoint endpoint, int status) {
    WriteOutcome outcome =
        status / 100 == 3 || status / 100 == 4 ? WriteOutcome.REJECTED : WriteOutcome.UNKNOWN;
    return answered(endpoint, new ProblemDetail(status, "", "foreign", "", outcome));
  }

  private static Failure answered(Endpoint endpoint, ProblemDetail problem) {
    return new Failure.Answered(endpoint, problem, Optional.empty(), new byte[0]);
  }
}
