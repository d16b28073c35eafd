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
 * The addresses that have sent one call or watch a {@code Retry-After}. It holds back only that
 * caller: behind one address there may be other nodes, and other calls are for other shards. Not
 * thread-safe.
 */
public final class Holds {
  private final Map<InetSocketAddress, Hold> holds = new HashMap<>();

  public Holds() {}

  record Hold(long untilNanos, Failure.Answered failure) {
    long nanosLeft() {
      return untilNanos - System.nanoTime();
    }

    /** Whether a call with this deadline has no time for an attempt after the hold. */
    boolean outlasts(long deadlineNanos) {
      return !Backoff.hasTimeForAttempt(deadlineNanos - untilNanos);
    }
  }

  void add(InetSocketAddress address, Duration time, Failure.Answered failure) {
    holds.put(address, new Hold(System.nanoTime() + time.toNanos(), failure));
  }

  void forgetEnded() {
    holds.values().removeIf(hold -> hold.nanosLeft() <= 0);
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

  boolean outlasts(InetSocketAddress address, long deadlineNanos) {
    Hold hold = holds.get(address);
    return hold != null && hold.outlasts(deadlineNanos);
  }

  /** Returns the answer of the suitable hold that ends first. */
  Optional<Failure> firstToEnd(Predicate<Hold> isSuitable) {
    return holds.values().stream()
        .filter(isSuitable)
        .min(Comparator.comparingLong(Hold::nanosLeft))
        .map(Hold::failure);
  }
}
