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

  private static FailedAttempt attempt(Failure failure, Endpoints endpoints, int number) {
    return new FailedAttempt(failure, endpoints, number, Duration.ZERO, Duration.ZERO);
  }

  @Test
  void aRequestForAKeyIsRepeatedOnlyBehindANodeThatIsNotReady() {
    RetryPolicy policy = RetryPolicies.firstReady();
    assertEquals("bc 0", after(policy, fromNode(A, 503, "not-ready")));
    assertEquals("c 0", after(policy, fromNode(B, 503, "not-ready")));
    for (Failure last :
        List.of(
            fromNode(C, 503, "not-ready"),
            fromNode(A, 503, "busy"),
            fromProxy(A, 503),
            lost(A),
            UNREACHABLE)) {
      assertEquals(END, after(policy, last), last::toString);
    }
  }

  @Test
  void aPageIsTriedThirtyTimes() {
    RetryPolicy policy = RetryPolicies.page();
    assertEquals("bca 1000", after(policy, fromProxy(A, 500)));
    assertEquals("abc 1000", after(policy, UNREACHABLE));
    assertEquals("cab 1000", after(policy, attempt(lost(B), ALL, 29)));
    assertEquals(END, after(policy, attempt(lost(B), ALL, 30)));
    assertEquals(END, after(policy, fromNode(A, 403, "forbidden")));
  }

  @Test
  void aWatchWaitsForABadGatewayOnlyIfItHasWorked() {
    RetryPolicy fresh = RetryPolicies.watch(() -> false);
    RetryPolicy running = RetryPolicies.watch(() -> true);
    assertEquals(END, after(fresh, fromProxy(A, 502)));
    assertEquals("bca 500", after(fresh, fromProxy(A, 503)));
    assertEquals("bca 500", after(running, fromProxy(A, 502)));
    assertEquals("bca 500", after(running, fromNode(A, 410, "history-gone")));
    assertEquals(END, after(running, fromNode(A, 401, "unauthenticated")));
  }

  @Test
  void aWatchThatHasLastedResumesAtOnce() {
    RetryPolicy policy = RetryPolicies.watch(() -> true);
    assertEquals("bca 0", after(policy, lost(A), 9_000, 9_500));
    assertEquals("bca 500", after(policy, lost(A), 9_000, 9_499));
    assertEquals("abc 500", after(policy, UNREACHABLE, 0, 15_000));
  }

  @Test
  void aLockAsksOneNodeAfterTheOtherUntilItsDeadline() {
    RetryPolicy policy = RetryPolicies.lock(Duration.ofSeconds(2));
    assertEquals("cab 100", after(policy, lost(B), 0, 1_999));
    assertEquals(END, after(policy, lost(B), 0, 2_000));
    assertEquals("bca 100", after(policy, fromNode(A, 503, "busy")));
    assertEquals(END, after(policy, fromNode(A, 403, "forbidden")));
  }

  @Test
  void aLockLeavesOutAnEndpointThatIsNoNodeUnlessItIsTheLast() {
    RetryPolicy policy = RetryPolicies.lock(HALF_A_MINUTE);
    assertEquals("ca 100", after(policy, fromProxy(B, 308)));
    assertEquals(END, after(policy, attempt(fromProxy(C, 308), ALL.after(B), 1)));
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
