package dev.kvorum.kvnode.shard.replica.line;

import java.util.Comparator;

/**
 * One waiter in the line of a key.
 *
 * @param sinceNanos when its client began to wait
 * @param arrival orders the places that are equally old
 */
record Place(
    LineSession session,
    long ticket,
    KeyLine line,
    Awaited awaited,
    long sinceNanos,
    long arrival,
    long untilNanos) {

  static final Comparator<Place> OLDEST_FIRST =
      (one, other) ->
          one.sinceNanos == other.sinceNanos
              ? Long.compare(one.arrival, other.arrival)
              : Long.signum(one.sinceNanos - other.sinceNanos);
}
