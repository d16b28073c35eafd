package dev.kvorum.client.http;

import static dev.kvorum.client.http.Failures.A;
import static dev.kvorum.client.http.Failures.ALL;
import static dev.kvorum.client.http.Failures.UNREACHABLE;
import static dev.kvorum.client.http.Failures.fromNode;
import static dev.kvorum.client.http.Failures.fromProxy;
import static dev.kvorum.client.http.Failures.lost;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestAttemptsTest {

  private static final List<Failure> UNKNOWN =
      List.of(lost(A), fromNode(A, 504, "outcome-unknown"), fromProxy(A, 503), fromProxy(A, 200));
  private static final List<Failure> NOT_DONE =
      List.of(
          UNREACHABLE,
          fromNode(A, 503, "not-ready"),
          fromNode(A, 403, "forbidden"),
          fromNode(A, 404, "keyspace-not-found"),
          fromProxy(A, 308),
          fromProxy(A, 404),
          fromProxy(A, 412));

  private static boolean isUnknownAfter(Failure... failures) {
    var attempts = new RequestAttempts(RetryPolicies.once());
    for (Failure failure : failures) {
      attempts.after(failure, ALL, Duration.ZERO, Duration.ZERO);
    }
    return attempts.failed().isOutcomeUnknown();
  }

  @Test
  void refusalsLeaveNoDoubt() {
    assertFalse(isUnknownAfter(NOT_DONE.toArray(Failure[]::new)));
  }

  @Test
  void noRefusalEndsTheDoubt() {
    for (Failure unknown : UNKNOWN) {
      for (Failure refusal : NOT_DONE) {
        assertTrue(isUnknownAfter(unknown, refusal, refusal), unknown + ", " + refusal);
      }
    }
  }

  @Test
  void aResultOfANodeEndsTheDoubt() {
    for (Failure unknown : UNKNOWN) {
      assertFalse(isUnknownAfter(unknown, UNREACHABLE, fromNode(A, 412, "precondition-failed")));
      assertFalse(isUnknownAfter(unknown, fromNode(A, 404, "key-not-found")));
    }
  }
}
