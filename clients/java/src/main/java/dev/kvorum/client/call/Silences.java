package dev.kvorum.client.call;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;

/**
 * Adds up how long attempts have waited for each address since its last answer. Waits that overlap
 * count once. So one call with a short timeout blames no node, and many such calls still find a
 * frozen one. Thread-safe.
 */
final class Silences {
  /** An address counts as silent from this sum on. */
  static final long SILENT_NANOS = Duration.ofSeconds(1).toNanos();

  /** After the last wait for a silent address. Then one attempt tries the address again. */
  private static final long AVOID_NANOS = Duration.ofSeconds(10).toNanos();

  /** The addresses of pods that are gone must not pile up. */
  private static final long FORGET_NANOS = Duration.ofHours(1).toNanos();

  private final LongSupplier clock;
  private final Map<InetSocketAddress, Silence> silences = new HashMap<>();

  private static final class Silence {
    int waits;
    long countedNanos;
    long countedAtNanos;

    long nanosAt(long nowNanos) {
      return countedNanos + (waits > 0 ? nowNanos - countedAtNanos : 0);
    }

    /** Counts the time so far, and then changes the number of waits. */
    void addWaits(int more, long nowNanos) {
      countedNanos = nanosAt(nowNanos);
      countedAtNanos = nowNanos;
      waits += more;
    }
  }

  Silences(LongSupplier clock) {
    this.clock = clock;
  }

  /** The caller must call {@link #endWait}, however the wait ends. */
  synchronized void beginWait(InetSocketAddress address) {
    long now = clock.getAsLong();
    if (!silences.containsKey(address)) {
      silences.values().removeIf(old -> old.waits == 0 && now - old.countedAtNanos > FORGET_NANOS);
      silences.put(address, new Silence());
    }
    of(address).addWaits(1, now);
  }

  /** Call it before the {@link #endWait} of the attempt that has got the answer. */
  synchronized void answered(InetSocketAddress address) {
    Silence silence = of(address);
    silence.countedNanos = 0;
    silence.countedAtNanos = clock.getAsLong();
  }

  synchronized void endWait(InetSocketAddress address) {
    of(address).addWaits(-1, clock.getAsLong());
  }

  /** For how long the address is still avoided as a silent one; not above 0 if it isn't. */
  synchronized long avoidedNanos(InetSocketAddress address) {
    long now = clock.getAsLong();
    Silence silence = silences.get(address);
    if (silence == null || silence.nanosAt(now) < SILENT_NANOS) {
      return 0;
    }
    return silence.waits > 0 ? AVOID_NANOS : silence.countedAtNanos + AVOID_NANOS - now;
  }

  private Silence of(InetSocketAddress address) {
    return Objects.requireNonNull(silences.get(address));
  }
}
