package dev.kvorum.kvnode.admission;

import dev.kvorum.kvnode.fair.Requester;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Says whether a node is shared. A node is shared once two users have used its keys or watches in
 * the same period of 30 s, and until the end of the next period. The stages that only protect users
 * from each other let everything pass on a node that is not shared. Any thread.
 */
public final class Sharing {
  private static final long PERIOD_NANOS = Duration.ofSeconds(30).toNanos();

  private volatile @Nullable String firstUser;
  private volatile boolean hasSecondUser;
  private volatile boolean wasShared;
  private volatile boolean isUneven;

  /** Only the thread that ends the periods uses this time. */
  private long periodStartNanos;

  public Sharing(long nowNanos) {
    periodStartNanos = nowNanos;
  }

  boolean isShared() {
    return hasSecondUser || wasShared;
  }

  /** Whether the {@link ProcessorThrottle} sees a heavy user beside a light one now. */
  boolean isUneven() {
    return isUneven;
  }

  void setUneven(boolean value) {
    isUneven = value;
  }

  /** The node's own work counts as no user, and all anonymous clients count as one user. */
  void noteUse(String user) {
    if (hasSecondUser || user.equals(firstUser) || user.equals(Requester.NODE.tenant().user())) {
      return;
    }
    if (firstUser == null) {
      firstUser = user;
    } else {
      hasSecondUser = true;
    }
  }

  /** Returns whether a period has ended. For one thread. */
  boolean endPeriodIfDue(long nowNanos) {
    if (nowNanos - periodStartNanos < PERIOD_NANOS) {
      return false;
    }
    periodStartNanos = nowNanos;
    wasShared = hasSecondUser;
    firstUser = null;
    hasSecondUser = false;
    return true;
  }
}
