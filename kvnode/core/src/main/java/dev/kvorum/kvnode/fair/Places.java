package dev.kvorum.kvnode.fair;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Places that every request needs. The first few are taken without a lock, and count for no tenant;
 * a {@link FairPool} shares the others. Any thread.
 */
public final class Places {

  private final int unsharedMax;
  private final AtomicInteger unshared = new AtomicInteger();
  private final Optional<Taken> unsharedPlace = Optional.of(unshared::decrementAndGet);
  private final FairPool shared;

  /** A place, which is given back once. */
  public interface Taken {
    void release();
  }

  public Places(int unsharedMax, FairPool shared) {
    this.unsharedMax = unsharedMax;
    this.shared = shared;
  }

  /** One of the first few places, if one is free now. */
  public Optional<Taken> takeUnshared() {
    return tryTakeUnshared() ? unsharedPlace : Optional.empty();
  }

  /** One of the shared places for the current requester, as {@link FairPool#claim}. */
  public Optional<Taken> claim(Duration waitMax) {
    return takeShared(requester -> shared.claim(requester, 1, waitMax));
  }

  /** For the current requester, as {@link FairPool#reserve}. */
  public Optional<Taken> reserve(LongSupplier untilNanos) {
    return tryTakeUnshared()
        ? unsharedPlace
        : takeShared(requester -> shared.reserve(requester, 1, untilNanos.getAsLong()));
  }

  public int used() {
    return unshared.get() + (int) shared.used();
  }

  private boolean tryTakeUnshared() {
    for (int taken = unshared.get(); taken < unsharedMax; taken = unshared.get()) {
      if (unshared.compareAndSet(taken, taken + 1)) {
        return true;
      }
    }
    return false;
  }

  private Optional<Taken> takeShared(Predicate<Requester> take) {
    Requester requester = Requester.current();
    return take.test(requester)
        ? Optional.of(() -> shared.release(requester, 1))
        : Optional.empty();
  }
}
