package dev.kvorum.kvnode.shard.replica.line;

import java.time.Duration;

/**
 * Decides when a line leaves its key free for clients that poll. Those try at most a second apart,
 * and would never find the key free beside a line that hands it over in a millisecond.
 *
 * <p>A poller shows itself by a put that has no turn. After that it only reads, which the leader
 * doesn't see. So gaps go on until one stays unused. A line that has been busy for long also leaves
 * one gap, for pollers that came before it.
 */
final class PollerGaps {

  static final long GAP_NANOS = Duration.ofMillis(1_250).toNanos();

  private static final long BETWEEN_GAPS_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long FIRST_GAP_NANOS = Duration.ofSeconds(20).toNanos();
  private static final int TURNS_BEFORE_FIRST_GAP = 4;

  private boolean mayHavePollers = true;
  private long dueNanos;
  private int turnsBeforeGap = TURNS_BEFORE_FIRST_GAP;
  private boolean hadGap;
  private boolean isOpen;
  private long closesNanos;

  /** The puts that waiters are about to send: with their turn, and at the end of their waits. */
  private int putsOfTurn;

  private int lastTries;
  private long lastTriesEndNanos;

  PollerGaps(long now) {
    dueNanos = now + FIRST_GAP_NANOS;
    lastTriesEndNanos = now;
  }

  void turnGiven() {
    turnsBeforeGap = Math.max(0, turnsBeforeGap - 1);
    putsOfTurn = 1;
  }

  void turnEnded() {
    putsOfTurn = 0;
  }

  /** A put that doesn't arrive soon was refused on its way. */
  void expectLastTry(long now) {
    lastTries = now - lastTriesEndNanos < 0 ? lastTries + 1 : 1;
    lastTriesEndNanos = now + GAP_NANOS;
  }

  /** A put that wants the key to be absent has arrived. */
  void putArrived(long now) {
    if (putsOfTurn > 0) {
      putsOfTurn = 0;
    } else if (lastTries > 0 && now - lastTriesEndNanos < 0) {
      lastTries--;
    } else if (!hadGap || !mayHavePollers) {
      // The first in line was there before the poller.
      turnsBeforeGap = mayHavePollers ? Math.min(turnsBeforeGap, 1) : 1;
      dueNanos = hadGap ? dueNanos : now;
      mayHavePollers = true;
    }
  }

  /** Whether the key stays free now, although a put waits for it. */
  boolean keepsFree(long now) {
    if (isOpen && now - closesNanos >= 0) {
      close(now);
      mayHavePollers = false;
    } else if (!isOpen && isDue(now)) {
      isOpen = true;
      closesNanos = now + GAP_NANOS;
    }
    return isOpen;
  }

  boolean isDue(long now) {
    return mayHavePollers && turnsBeforeGap == 0 && now - dueNanos >= 0;
  }

  boolean isOpen() {
    return isOpen;
  }

  void keyTaken(long now) {
    if (isOpen) {
      close(now);
    }
  }

  private void close(long now) {
    isOpen = false;
    hadGap = true;
    turnsBeforeGap = 1;
    dueNanos = now + BETWEEN_GAPS_NANOS;
  }
}
