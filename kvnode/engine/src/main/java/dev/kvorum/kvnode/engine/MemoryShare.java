package dev.kvorum.kvnode.engine;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** The heap that a cache or buffer may take, and the account of what it has taken. Thread-safe. */
public final class MemoryShare {

  private final LongSupplier limitBytes;
  private final LongConsumer account;

  /**
   * @param account gets the bytes that are taken, and negative ones when they are given back
   */
  public MemoryShare(LongSupplier limitBytes, LongConsumer account) {
    this.limitBytes = limitBytes;
    this.account = account;
  }

  /** A fixed limit without an account. */
  public static MemoryShare of(long limitBytes) {
    return new MemoryShare(() -> limitBytes, _ -> {});
  }

  /** The same share for several users, whose limit is what they have left of it. */
  public MemoryShare remainder() {
    var taken = new AtomicLong();
    return new MemoryShare(
        () -> limitBytes() - taken.get(),
        bytes -> {
          taken.addAndGet(bytes);
          add(bytes);
        });
  }

  /** May change at any time. The user follows at its next write or maintenance. */
  public long limitBytes() {
    return limitBytes.getAsLong();
  }

  /** Negative bytes are given back. */
  public void add(long bytes) {
    account.accept(bytes);
  }
}
