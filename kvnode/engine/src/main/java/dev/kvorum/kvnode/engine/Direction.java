package dev.kvorum.kvnode.engine;

/** The order of a scan. The range itself is the same for both. */
public enum Direction {
  FORWARD,
  REVERSE
}
