package dev.kvorum.kvnode.sim;

import java.util.SplittableRandom;

/**
 * The random streams of a run, each by its name. What one part draws doesn't change what another
 * gets, and the same seed gives unrelated runs in two kinds.
 */
public record RandomStreams(Scenario.Kind kind, long seed) {

  /** Returns the stream from its beginning. */
  SplittableRandom of(String name) {
    long ofKind = new SplittableRandom(seed).nextLong() + kind.name().hashCode();
    return new SplittableRandom(new SplittableRandom(ofKind).nextLong() + name.hashCode()).split();
  }

  /** The stream that decides whether a run has a feature or a fault. */
  SplittableRandom deciding(Enum<?> part) {
    return of("has " + part.name());
  }
}
