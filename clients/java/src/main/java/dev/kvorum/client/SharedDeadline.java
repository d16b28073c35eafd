package dev.kvorum.client;

import dev.kvorum.client.KeyspaceCalls.Begun;

/**
 * Decides which calls may share a batch, which ends at the earliest of their deadlines. No call
 * loses more than a twentieth of its timeout by that. Not thread-safe.
 */
final class SharedDeadline {
  private static final int TIMEOUT_PARTS = 20;

  private boolean hasCalls;
  private long deadlineNanos;

  /** How much earlier the deadline may still become. */
  private long slackNanos;

  /** Whether the call and those that were added all keep enough of their time together. */
  boolean suits(Begun call) {
    return !hasCalls || slackWith(call) >= 0;
  }

  void add(Begun call) {
    if (!hasCalls) {
      hasCalls = true;
      deadlineNanos = call.deadlineNanos();
      slackNanos = Long.MAX_VALUE;
    }
    slackNanos = slackWith(call);
    deadlineNanos += Math.min(0, call.deadlineNanos() - deadlineNanos);
  }

  private long slackWith(Begun call) {
    long laterNanos = call.deadlineNanos() - deadlineNanos;
    return Math.min(
        slackNanos + Math.min(0, laterNanos),
        call.timeoutNanos() / TIMEOUT_PARTS - Math.max(0, laterNanos));
  }
}
