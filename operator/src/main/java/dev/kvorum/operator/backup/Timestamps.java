package dev.kvorum.operator.backup;

import java.time.Duration;
import java.time.Instant;

/** Compares the timestamps of Kubernetes with the clock. */
public final class Timestamps {
  private Timestamps() {}

  public static boolean hasPassed(Duration duration, String since) {
    return Instant.parse(since).plus(duration).isBefore(Instant.now());
  }
}
