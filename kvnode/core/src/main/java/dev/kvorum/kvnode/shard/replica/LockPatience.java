package dev.kvorum.kvnode.shard.replica;

import java.time.Duration;
import java.util.function.Supplier;

/** How long a request of a client waits for a key that a transaction has locked. */
public enum LockPatience {
  UNTIL_DEADLINE,

  /** For joined calls: every caller of a batch waits until its slowest line has ended. */
  SHORT;

  /** Much longer than a transaction usually holds its locks. */
  private static final long SHORT_NANOS = Duration.ofMillis(200).toNanos();

  private static final ScopedValue<LockPatience> CURRENT = ScopedValue.newInstance();

  /** The patience of the writes that the calling thread sends. */
  public static LockPatience current() {
    return CURRENT.orElse(UNTIL_DEADLINE);
  }

  /** Gives this patience to the writes that the work sends on the calling thread. */
  public <T> T during(Supplier<T> work) {
    return this == current() ? work.get() : ScopedValue.where(CURRENT, this).call(work::get);
  }

  /** The time at which a request gives up a lock that it has met at {@code sinceNanos}. */
  public long waitsUntil(long sinceNanos, long deadlineNanos) {
    long shortEnd = sinceNanos + SHORT_NANOS;
    return this == SHORT && shortEnd - deadlineNanos < 0 ? shortEnd : deadlineNanos;
  }
}
