package dev.kvorum.shedlock;

import dev.kvorum.client.Condition;
import dev.kvorum.client.Entry;
import dev.kvorum.client.Keyspace;
import dev.kvorum.client.KvorumException;
import dev.kvorum.client.Option;
import dev.kvorum.client.Transaction;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.support.Utils;

/**
 * Keeps each lock of ShedLock in a key that expires after {@code lockAtMostFor}, or after a second
 * if that is longer. Thread-safe. The clocks of the application's machines need not agree.
 *
 * <p>A call that fails or has an unknown outcome throws {@link LockException}, so ShedLock doesn't
 * run the task. The lock may then stay taken until its key expires.
 */
public final class KvorumLockProvider implements ExtensibleLockProvider {
  private static final Duration TTL_MIN = Duration.ofSeconds(1);
  private static final Duration TTL_MAX = Duration.ofDays(3650);

  private final Keyspace keyspace;
  private final String prefix;

  /** Keeps the locks under the prefix {@code shedlock/}. */
  public KvorumLockProvider(Keyspace keyspace) {
    this(keyspace, "shedlock/");
  }

  /** The key of a lock is this prefix and the lock's name. */
  public KvorumLockProvider(Keyspace keyspace, String prefix) {
    this.keyspace = Objects.requireNonNull(keyspace);
    this.prefix = Objects.requireNonNull(prefix);
  }

  @Override
  public Optional<SimpleLock> lock(LockConfiguration configuration) {
    return new KeyLock(configuration, Utils.getHostname() + " " + UUID.randomUUID()).acquire();
  }

  private static Option expiryAfter(Duration time) {
    if (time.compareTo(TTL_MAX) > 0) {
      return Option.noTtl();
    }
    return Option.ttl(time.compareTo(TTL_MIN) < 0 ? TTL_MIN : time);
  }

  /** A lock from one acquisition or extension to the next. Its times count from its creation. */
  private final class KeyLock extends AbstractSimpleLock {
    private final long createdNanos = System.nanoTime();
    private final String key;

    /** The value of the key. No other acquisition has the same one. */
    private final String holder;

    KeyLock(LockConfiguration configuration, String holder) {
      super(configuration);
      this.key = prefix + configuration.getName();
      this.holder = holder;
    }

    Optional<SimpleLock> acquire() {
      Option expiry = expiryAfter(lockConfiguration.getLockAtMostFor());
      try {
        if (!keyspace.putIf(key, holder, Condition.absent(), expiry).isWritten()) {
          return Optional.empty();
        }
      } catch (KvorumException failed) {
        throw new LockException("Can't take the lock " + key, failed);
      }
      // An answer can arrive after the key has expired and another instance has taken the lock.
      return mayHaveExpired() ? doExtend(lockConfiguration) : Optional.of(this);
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration next) {
      var extended = new KeyLock(next, holder);
      if (!changeIfHeld(tx -> tx.put(key, holder, expiryAfter(next.getLockAtMostFor())))) {
        return Optional.empty();
      }
      if (extended.mayHaveExpired()) {
        throw new LockException("The answer for the lock " + key + " took longer than its TTL");
      }
      return Optional.of(extended);
    }

    @Override
    protected void doUnlock() {
      // A task that was interrupted must free its lock too, but an interrupt ends a client's call.
      boolean isInterrupted = Thread.interrupted();
      try {
        // No TTL is shorter than a second, so this thread waits for such a rest of lockAtLeastFor.
        while (isPositive(timeToKeep()) && timeToKeep().compareTo(TTL_MIN) < 0) {
          LockSupport.parkNanos(timeToKeep().toNanos());
          isInterrupted |= Thread.interrupted();
        }
        Duration rest = timeToKeep();
        changeIfHeld(
            isPositive(rest) ? tx -> tx.put(key, holder, expiryAfter(rest)) : tx -> tx.delete(key));
      } finally {
        if (isInterrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }

    /**
     * The change depends on the ETag that was read with the holder, and replaces that ETag. An
     * earlier request with an unknown outcome therefore can't shorten the lock afterwards.
     */
    private boolean changeIfHeld(Consumer<Transaction> change) {
      try {
        return keyspace.transact(
            tx -> {
              boolean isHeld = tx.get(key).map(Entry::text).filter(holder::equals).isPresent();
              if (isHeld) {
                change.accept(tx);
              }
              return isHeld;
            });
      } catch (KvorumException failed) {
        throw new LockException("Can't extend or release the lock " + key, failed);
      }
    }

    private boolean mayHaveExpired() {
      Duration age = age();
      return age.compareTo(TTL_MIN) >= 0
          && age.compareTo(lockConfiguration.getLockAtMostFor()) >= 0;
    }

    private Duration timeToKeep() {
      return lockConfiguration.getLockAtLeastFor().minus(age());
    }

    private Duration age() {
      return Duration.ofNanos(System.nanoTime() - createdNanos);
    }

    private static boolean isPositive(Duration time) {
      return time.compareTo(Duration.ZERO) > 0;
    }
  }
}
