package dev.kvorum.client.http;

import static dev.kvorum.client.http.Failures.A;
import static dev.kvorum.client.http.Failures.ALL;
import static dev.kvorum.client.http.Failures.B;
import static dev.kvorum.client.http.Failures.C;
import static dev.kvorum.client.http.Failures.UNREACHABLE;
import static dev.kvorum.client.http.Failures.fromNode;
import static dev.kvorum.client.http.Failures.fromProxy;
import static dev.kvorum.client.http.Failures.lost;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.client.http.RetryPolicy.Decision;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class RetryPoliciesTest {

  private static final String END = "end";
  private static final Duration HALF_A_MINUTE = Duration.ofSeconds(30);

  private static String after(RetryPolicy policy, Failure failure) {
    return after(policy, failure, 0, 0);
  }

  private static String after(RetryPolicy policy, Failure failure, long begunMs, long endedMs) {
    return after(
        policy,
        new FailedAttempt(failure, ALL, 1, Duration.ofMillis(begunMs), Duration.ofMillis(endedMs)));
  }

  /** The order of the endpoints and the pause in ms, as {@code bca 500}. */
  private static String after(RetryPolicy policy, FailedAttempt attempt) {
    Decision decision = policy.after(attempt);
    String order =
        decision.endpoints().inOrder().stream().map(Endpoint::host).collect(Collectors.joining());
    return decision.pause().map(pause -> order + " " + pause.toMillis()).orElse(END);
  }

  @Test
  void progressIsReadThroughAnyFailureForHalfAMinute() {
    RetryPolicy policy = RetryPolicies.progress(() -> ALL.startingAfter(B));
    assertEquals("cab 300", after(policy, fromNode(A, 404, "operation-not-found"), 0, 29_999));
    assertEquals(END, after(policy, lost(A), 0, 30_000));
  }

  @Test
  void beforeItsFirstAnswerABackupWaitsOnlyForAConnection() {
    for (RetryPolicy policy :
        List.of(
            RetryPolicies.backupOnce(HALF_A_MINUTE, () -> false),
            RetryPolicies.backupRepeat(HALF_A_MINUTE, () -> false))) {
      assertEquals("abc 500", after(policy, UNREACHABLE, 0, 29_999));
      assertEquals(END, after(policy, UNREACHABLE, 0, 30_000));
      assertEquals(END, after(policy, lost(A)));
    }
  }

  @Test
  void afterItsFirstAnswerABackupRepeatsWhatMayBeRepeatedThroughOutages() {
    RetryPolicy repeat = RetryPolicies.backupRepeat(HALF_A_MINUTE, () -> true);
    for (Failure outage : List.of(lost(C), fromProxy(C, 502), UNREACHABLE)) {
      assertEquals("abc 500", after(repeat, outage, 89_999, 120_000));
      assertEquals(END, after(repeat, outage, 90_000, 90_000));
      assertEquals(END, after(RetryPolicies.backupOnce(HALF_A_MINUTE, () -> true), outage));
    }
    assertEquals(END, after(repeat, fromProxy(A, 500)));
  }

  @Test
  void eachRoundBeginsWithTheNextAddressOfAHost() {
    assertEquals(0, ALL.startingAfter(B).round());
    assertEquals(1, ALL.startingAfter(B).startingAfter(A).round());
    assertEquals(B, ALL.startingAfter(B).startingAfter(A).first());
  }
}
