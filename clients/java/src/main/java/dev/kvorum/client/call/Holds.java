package dev.kvorum.client.call;

import dev.kvorum.client.http.Failure;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The addresses that have sent one call a {@code Retry-After}. It holds back only that call: behind
 * one address there may be other nodes, and other calls are for other shards. Not thread-safe.
 */
final class Holds {
  private final Map<InetSocketAddress, Hold> holds = new HashMap<>();

  /**
   * @param isTooLong whether the call has no time for an attempt after it
   */
  record Hold(long untilNanos, boolean isTooLong, Failure.Answered failure) {
    long nanosLeft() {
      return untilNanos - System.nanoTime();
    }
  }

  void add(InetSocketAddress address, Duration time, Failure.Answered failure, Backoff backoff) {
    long nanos = time.toNanos();
    holds.put(address, new Hold(System.nanoTime() + nanos, !backoff.hasTimeAfter(nanos), failure));
  }

  boolean isEmpty() {
    return holds.isEmpty();
  }

  /** Returns nothing if the address is free. */
  Optional<Hold> of(InetSocketAddress address) {
    Hold hold = holds.get(address);
    return hold != null && hold.nanosLeft() > 0 ? Optional.of(hold) : Optional.empty();
  }

  /** Not above 0 if the address is free. */
  long nanosLeft(InetSocketAddress address) {
    Hold hold = holds.get(address);
    return hold == null ? 0 : hold.nanosLeft();
  }

  boolean isTooLong(InetSocketAddress address) {
    Hold hold = holds.get(address);
    return hold != null && hold.isTooLong();
  }

  /** Returns the answer of the suitable hold that ends first. */
  Optional<Failure> firstToEnd(Predicate<Hold> isSuitable) {
    return holds.values().stream()
        .filter(isSuitable)
        .min(Comparator.comparingLong(Hold::nanosLeft))
        .map(Hold::failure);
  }
}
