package dev.kvorum.kvnode.fair;

import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.heap.TenantLedger;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Shares memory or places among tenants. Any thread.
 *
 * <ol>
 *   <li>While there is room, anybody may take it.
 *   <li>Without room, the tenant that holds least goes first ({@link WaitingLine}).
 *   <li>The first in line takes back what slow clients hold, if their tenant outweighs its own, and
 *       is among the heaviest users.
 *   <li>Work under way can't be taken back. So a tenant that holds little, or is outweighed, may
 *       use a reserve. One user gets half of that.
 * </ol>
 */
public final class FairPool {

  /** Nobody says when the budget gets room or a client becomes slow, so the first in line looks. */
  private static final long POLL_NANOS = Duration.ofMillis(10).toNanos();

  /** A pool that holds no more may always use the overdraft. */
  public static final int LITTLE_BYTES = 512 << 10;

  /**
   * A claim of this size takes no more than its connection, so any number of such claims may wait
   * for the lock.
   */
  private static final int SMALL_CLAIM = 16 << 10;

  private final PoolSize size;
  private final Clock clock;
  private final TenantLedger held;
  private final TenantLedger heldOfReserve = TenantLedger.unlisted();
  private final Map<Requester, Long> holders = new LinkedHashMap<>();
  private final WaitingLine<Turn> waiting;

  private volatile long max;

  /** Without the reserve. */
  private long used;

  private long usedOfReserve;
  private int overdrawn;

  /** What the callers of {@link #claim} wait for. */
  private long claimed;

  /**
   * What the callers of {@link #claim} occupy while they wait for the lock. A virtual thread that
   * waits for it leaves its carrier to the next request, which reads another value: hundreds of
   * values may pile up.
   */
  private final AtomicLong arriving = new AtomicLong();

  public FairPool(TenantLedger held, PoolSize size, Clock clock) {
    this.held = held;
    this.size = size;
    max = size.max();
    this.clock = clock;
    waiting = new WaitingLine<>(held);
  }

  /** Reserves if there is room now. It passes those who wait, unless it outweighs the first. */
  public synchronized boolean tryReserve(Requester requester, long amount) {
    return tryReserveWithinLimit(requester, amount) || tryTakeOfReserve(requester, amount);
  }

  /** As {@link #tryReserve}, but it leaves the reserve alone. */
  public synchronized boolean tryReserveWithinLimit(Requester requester, long amount) {
    boolean yields =
        hasWaiters() && held.outweighs(requester.tenant(), waiting.first().requester.tenant());
    return !yields && tryTake(requester, amount);
  }

  /** Waits in line; false if the time has passed or the thread is interrupted. */
  public boolean reserve(Requester requester, long amount, long untilNanos) {
    Turn turn = enqueue(requester, amount);
    if (turn.await(untilNanos)) {
      return true;
    }
    turn.close();
    return false;
  }

  /**
   * Reserves what the caller already occupies, such as a value that it has read. The value stays in
   * the heap while the caller waits, so few callers may wait: only those whose tenant holds much
   * less than another. Together they may wait for as much as the reserve holds, and a single caller
   * for any amount.
   */
  public boolean claim(Requester requester, long amount, Duration waitMax) {
    long ahead = arriving.getAndAdd(amount);
    try {
      if (ahead > max && amount > SMALL_CLAIM) {
        return false;
      }
      synchronized (this) {
        if (tryReserve(requester, amount)) {
          return true;
        }
        if (!held.isOutweighed(requester.tenant())
            || (claimed > 0 && claimed + amount > size.reserve())) {
          return false;
        }
        claimed += amount;
      }
    } finally {
      arriving.addAndGet(-amount);
    }
    try {
      return reserve(requester, amount, clock.nanos() + waitMax.toNanos());
    } finally {
      synchronized (this) {
        claimed -= amount;
      }
    }
  }

  /** A place in line for the current thread, which may do other things while it waits. */
  public synchronized Turn enqueue(Requester requester, long amount) {
    var turn = new Turn(requester, amount);
    turn.isGranted = !hasWaiters() && tryTake(requester, amount);
    if (!turn.isGranted) {
      waiting.add(requester.tenant(), turn);
    }
    return turn;
  }

  /** Counts what can't be refused, even beyond the limit. */
  public synchronized void add(Requester requester, long amount) {
    size.account().add(amount);
    used += amount;
    count(requester, amount);
  }

  /** Gives back all or a part of what this requester has reserved. */
  public synchronized void release(Requester requester, long amount) {
    if (amount == 0) {
      return;
    }
    long ofReserve = Math.min(amount, heldOfReserve.of(requester.tenant()));
    heldOfReserve.add(requester.tenant(), -ofReserve);
    usedOfReserve -= ofReserve;
    used -= amount - ofReserve;
    int repaid = (int) Math.min(overdrawn, amount - ofReserve);
    overdrawn -= repaid;
    size.overdraft().release(repaid);
    size.account().release(amount);
    count(requester, -amount);
    waiting.served(requester.tenant());
    grant();
  }

  /** Replaces {@link PoolSize#max}. What is reserved beyond it stays so. */
  public synchronized void limitTo(long newMax) {
    max = newMax;
    grant();
  }

  public synchronized boolean hasWaiters() {
    return !waiting.isEmpty();
  }

  /** By all tenants together. */
  public synchronized long used() {
    return used + usedOfReserve;
  }

  private boolean tryTake(Requester requester, long amount) {
    boolean isWithinLimit = used + amount <= max || (used == 0 && max > 0);
    if (!isWithinLimit || !(size.account().tryReserve(amount) || tryOverdraw(amount))) {
      return false;
    }
    used += amount;
    count(requester, amount);
    return true;
  }

  private boolean tryOverdraw(long bytes) {
    int missing = Math.clamp(bytes - size.account().freeBytes(), 0, Integer.MAX_VALUE);
    if (used > Math.max(bytes / 4, LITTLE_BYTES) || !size.overdraft().tryAcquire(missing)) {
      return false;
    }
    overdrawn += missing;
    size.account().add(bytes);
    return true;
  }

  private boolean tryTakeOfReserve(Requester requester, long amount) {
    Tenant tenant = requester.tenant();
    if (usedOfReserve + amount > size.reserve()
        || heldOfReserve.ofUser(tenant.user()) + amount > size.reserve() / 2
        || !(holdsLittle(tenant) || held.isOutweighed(tenant))) {
      return false;
    }
    size.account().add(amount);
    usedOfReserve += amount;
    heldOfReserve.add(tenant, amount);
    count(requester, amount);
    return true;
  }

  /**
   * A tenant that holds little may use the reserve even if no other tenant holds more in this pool:
   * other pools may have used up the account that they share with this one.
   */
  private boolean holdsLittle(Tenant tenant) {
    return held.of(tenant) <= (max == 0 ? size.reserve() : Math.min(size.reserve(), max)) / 4;
  }

  private void count(Requester requester, long amount) {
    held.add(requester.tenant(), amount);
    if (holders.merge(requester, amount, Long::sum) == 0) {
      holders.remove(requester);
    }
  }

  private void grant() {
    while (hasWaiters()) {
      Turn first = waiting.first();
      if (!first.thread.equals(Thread.currentThread())) {
        LockSupport.unpark(first.thread); // to go on, or to poll
      }
      if (!tryTake(first.requester, first.amount)) {
        return;
      }
      first.granted();
    }
  }

  private record Holding(Requester requester, long amount) {}

  /** Those of the heaviest user come first, and among them the oldest. */
  private List<Holding> holdingsThatOutweigh(Tenant light) {
    if (!held.isOutweighed(light)) {
      return List.of();
    }
    return holders.entrySet().stream()
        .filter(entry -> held.outweighs(entry.getKey().tenant(), light))
        .filter(entry -> !held.isUserOutweighed(entry.getKey().tenant().user()))
        .map(entry -> new Holding(entry.getKey(), entry.getValue()))
        .sorted(Comparator.comparingLong(each -> -held.ofUser(each.requester().tenant().user())))
        .toList();
  }

  /** A place in line, and then the reservation. Any thread may close it. */
  public final class Turn implements AutoCloseable {

    private final Thread thread = Thread.currentThread();
    private final Requester requester;
    private long amount;
    private boolean isGranted;
    private boolean isClosed;

    private Turn(Requester requester, long amount) {
      this.requester = requester;
      this.amount = amount;
    }

    /** Whether the amount is reserved by then; if not, it keeps its place. */
    public boolean await(long untilNanos) {
      while (true) {
        long nanos = untilNanos - clock.nanos();
        List<Holding> heavier = List.of();
        synchronized (FairPool.this) {
          grant();
          if (!isGranted && tryTakeOfReserve(requester, amount)) {
            granted();
            grant();
          }
          if (isGranted || nanos <= 0 || thread.isInterrupted()) {
            return isGranted;
          }
          if (waiting.first().equals(this)) {
            nanos = Math.min(nanos, POLL_NANOS);
            heavier = holdingsThatOutweigh(requester.tenant());
          }
        }
        takeBack(heavier);
        clock.parkNanos(this, nanos);
      }
    }

    private void granted() {
      isGranted = true;
      waiting.remove(requester.tenant(), this);
    }

    private void takeBack(List<Holding> heavier) {
      long missing = amount;
      for (Holding holding : heavier) {
        if (missing > 0 && holding.requester().client().cutOffIfSlow()) {
          missing -= holding.amount();
        }
      }
    }

    /** Gives back what a granted turn has beyond this amount. */
    public void shrinkTo(long kept) {
      synchronized (FairPool.this) {
        long excess = Math.max(0, amount - kept);
        amount -= excess;
        release(requester, excess);
      }
    }

    @Override
    public void close() {
      synchronized (FairPool.this) {
        if (isGranted) {
          shrinkTo(0);
        } else if (!isClosed) {
          waiting.remove(requester.tenant(), this);
          grant();
        }
        isClosed = true;
      }
    }
  }
}
