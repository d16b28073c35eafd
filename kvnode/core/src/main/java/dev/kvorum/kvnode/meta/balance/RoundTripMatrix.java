package dev.kvorum.kvnode.meta.balance;

import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * The round trips between nodes, as each has measured them.
 *
 * @param micros by the node that measured, then by the other one
 */
public record RoundTripMatrix(Map<Long, Map<Long, Long>> micros) {

  public RoundTripMatrix {
    micros = Map.copyOf(micros);
  }

  /** The shorter of both directions: a busy node overestimates the round trip. */
  OptionalLong between(long one, long other) {
    return one == other
        ? OptionalLong.of(0)
        : LongStream.concat(measured(one, other), measured(other, one)).min();
  }

  private LongStream measured(long from, long to) {
    Long found = micros.getOrDefault(from, Map.of()).get(to);
    return found == null ? LongStream.empty() : LongStream.of(found);
  }
}
