package dev.kvorum.kvnode.sim.world;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.fair.FairPool;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.sim.RunTotals;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * A node's clock. It starts at a random value at each boot, runs a little too fast or too slow, and
 * its date may jump. It stands still while the machine sleeps.
 */
public final class SimClock implements Clock {

  public static final long DATE_MILLIS = 1_800_000_000_000L;

  /**
   * Two clocks may drift apart by {@code clockDriftNanos} in an election timeout, a tenth; each
   * gets less than half of that.
   */
  private static final double DRIFT_MAX = 0.045;

  /** Far more than a simulated node has threads. */
  private static final int PARKS_AT_ONCE_MAX = 100_000;

  /** With a user's name, this counts how often that user's threads have waited in a pool. */
  public static final String WAITS_OF = "waits in pools: ";

  private final RunTotals totals;
  private final LongSupplier trueNanos;
  private final long bootedAt;
  private final long origin;
  private final double rate;
  private final BiConsumer<Long, Runnable> timer;
  private long wallOffsetMillis;
  private long pausedNanos;
  private long stoppedUntil;
  private long stoppedNanos;
  private long sleptNanos;
  private long parkedAt;
  private int parksAtOnce;

  /**
   * @param timer runs a task after some true time
   */
  SimClock(
      SimContext context,
      SplittableRandom random,
      long wallOffsetMillis,
      BiConsumer<Long, Runnable> timer) {
    totals = context.totals();
    trueNanos = context::now;
    this.timer = timer;
    this.wallOffsetMillis = wallOffsetMillis;
    bootedAt = trueNanos.getAsLong();
    origin = random.nextLong(Long.MAX_VALUE / 4) - Long.MAX_VALUE / 8;
    // Over a month, such a drift would hide a day of a key's life.
    rate = context.scenario().skipsTime() ? 1 : 1 + random.nextDouble(-DRIFT_MAX, DRIFT_MAX);
  }

  @Override
  public long nanos() {
    long ranNanos = Math.max(trueNanos.getAsLong(), stoppedUntil) - stoppedNanos - bootedAt;
    return origin + (long) (ranNanos * rate);
  }

  @Override
  public long sleptNanos() {
    return sleptNanos;
  }

  @Override
  public long wallMillis() {
    return DATE_MILLIS + trueNanos.getAsLong() / MILLI + wallOffsetMillis;
  }

  @Override
  public void parkNanos(Object blocker, long nanos) {
    Thread waiting = Thread.currentThread();
    SimFailure.check(waiting.isVirtual(), "the simulation's own thread waits for nothing", blocker);
    if (nanos > 0) {
      countPark(blocker);
      if (blocker.getClass().getNestHost() == FairPool.class) {
        totals.count(WAITS_OF + Requester.current().tenant().user());
      }
      unparkAfter(trueNanosAtMost(nanos), waiting);
      LockSupport.park(blocker);
    }
  }

  /** The time for which the clock stands still doesn't count. */
  private void unparkAfter(long nanos, Thread waiting) {
    long stoppedBefore = stoppedNanos;
    long due = trueNanos.getAsLong() + nanos;
    timer.accept(
        nanos,
        () -> {
          long left = due + stoppedNanos - stoppedBefore - trueNanos.getAsLong();
          if (left > 0) {
            unparkAfter(left, waiting);
          } else {
            LockSupport.unpark(waiting);
          }
        });
  }

  /** A thread whose pauses all end at once would spin in a real node, and for ever in this one. */
  private void countPark(Object blocker) {
    long now = trueNanos.getAsLong();
    parksAtOnce = now == parkedAt ? parksAtOnce + 1 : 1;
    parkedAt = now;
    SimFailure.check(
        parksAtOnce <= PARKS_AT_ONCE_MAX, "time passes while a thread pauses", blocker);
  }

  long wallOffsetMillis() {
    return wallOffsetMillis;
  }

  /** The process is stopped for so much longer. */
  void paused(long nanos) {
    pausedNanos += (long) (nanos * rate);
  }

  /** The monotonic clock stands still until then, while the date goes on. */
  void sleepUntil(long time) {
    sleptNanos += stopUntil(time);
  }

  /** The date stands still too, and is behind from then on. */
  void stopWithDateUntil(long time) {
    wallOffsetMillis -= stopUntil(time) / MILLI;
  }

  /** Returns for how much longer the clock stands still. */
  private long stopUntil(long time) {
    long added = Math.max(0, time - Math.max(stoppedUntil, trueNanos.getAsLong()));
    stoppedNanos += added;
    stoppedUntil = Math.max(stoppedUntil, time);
    return added;
  }

  long pausedNanos() {
    return pausedNanos;
  }

  /** Corrects the date. */
  public void set() {
    wallOffsetMillis = 0;
  }

  public void jump(long millis) {
    wallOffsetMillis += millis;
  }

  /** The most true time that can pass while this clock advances by {@code nanos}. */
  public long trueNanosAtMost(long nanos) {
    return (long) (nanos / rate) + 1;
  }

  /** How much true time can pass while any node's clock counts this much. */
  public static long trueNanosAtMostAnywhere(long nanos) {
    return (long) (nanos / (1 - DRIFT_MAX)) + 1;
  }
}
