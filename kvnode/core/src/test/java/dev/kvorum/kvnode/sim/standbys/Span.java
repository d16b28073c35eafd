package dev.kvorum.kvnode.sim.standbys;

/** Something has happened between these two true times. */
record Span(long from, long to) {
  Span and(Span other) {
    return new Span(Math.min(from, other.from), Math.max(to, other.to));
  }
}
