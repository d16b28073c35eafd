package dev.kvorum.kvnode.fair;

import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.fair.Holders.Holding;
import dev.kvorum.kvnode.heap.TenantLedger;
import dev.kvorum.kvnode.shard.replica.Clock;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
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
 *
 * <p>A pool {@linkplain #ofRequestMemory of the memory of requests} has further rules, because a
 * few clients that don't read are enough to fill it:
 *
 * <ol>
 *   <li>The first in line also takes back what silent clients of its own tenant hold.
 *   <li>After that the newest waiter of a tenant goes first for a while. The older waiters have
 *       probably come with the silent client, and each would hold the memory for as long.
 *   <li>The request that gets memory which was taken back keeps it for a while ({@link KeptRoom}).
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

  /** A silent client is found out in this time. */
  private static final Duration WAIT_FOR_SILENT_MAX = Duration.ofMillis(800);

  /** As long as a request waits for the memory of its body. */
  private static final long NEWEST_FIRST_NANOS = Duration.ofSeconds(2).toNanos();

  private enum Content {
    REQUEST_MEMORY,
    OTHER
  }

  /** What some callers of {@link #claim} wait for. */
  private static final class Claims {
    final long waitNanosMax;
    long amount;

    Claims(long waitNanosMax) {
      this.waitNanosMax = waitNanosMax;
    }
  }

  private final Content content;
  private final PoolSize size;
  private final Clock clock;
  private final TenantLedger held;
  private final TenantLedger heldOfReserve = TenantLedger.unlisted();
  private final Holders holders;
  private final KeptRoom kept;
  private final WaitingLine<Turn> waiting;

  private volatile long max;

  /** Without the reserve. */
  private long used;

  private long usedOfReserve;
  private int overdrawn;

  /** The two kinds are counted separately, so that a flood's claims keep no light tenant out. */
  private final Claims lightClaims = new Claims(Long.MAX_VALUE);

  private final Claims claimsBehindSilent = new Claims(WAIT_FOR_SILENT_MAX.toNanos());

  private OptionalLong newestFirstUntilNanos = OptionalLong.empty();

  /** Whether a client was cut off, and no waiter has got its memory yet. */
  private boolean hasTakenBack;

  /**
   * What the callers of {@link #claim} occupy while they wait for the lock. A virtual thread that
   * waits for it leaves its carrier to the next request, which reads another value: hundreds of
   * values may pile up.
   */
  private final AtomicLong arriving = new AtomicLong();

  public FairPool(TenantLedger held, PoolSize size, Clock clock) {
    this(Content.OTHER, held, size, clock);
  }

  /** For memory that requests hold while they wait for their clients. */
  public static FairPool ofRequestMemory(TenantLedger held, PoolSize size, Clock clock) {
    return new FairPool(Content.REQUEST_MEMORY, held, size, clock);
  }

  private FairPool(Content content, TenantLedger held, PoolSize size, Clock clock) {
    this.content = content;
    this.held = held;
    holders = new Holders(held);
    kept = new KeptRoom(held, holders::of, clock);
    this.size = size;
    max = size.max();
    this.clock = clock;
    waiting = new WaitingLine<>(held);
  }

  /** Reserves if there is room now. It passes those who wait, unless it outweighs the first. */
  public synchronized boolean tryReserve(Requester requester, long amount) {
    return (mayPass(requester) && tryTake(requester, amount))
        || tryTakeOfReserve(requester, amount);
  }

  private boolean mayPass(Requester requester) {
    return !hasWaiters() || !held.outweighs(requester.tenant(), first().requester.tenant());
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
   * for any amount. As many more may wait for a silent client of their own tenant.
   */
  public boolean claim(Requester requester, long amount, Duration waitMax) {
    long ahead = arriving.getAndAdd(amount);
    Claims claims;
    try {
      if (ahead > max && amount > SMALL_CLAIM) {
        return false;
      }
      synchronized (this) {
        if (tryReserve(requester, amount)) {
          return true;
        }
        boolean isLight = held.isOutweighed(requester.tenant());
        claims = isLight ? lightClaims : claimsBehindSilent;
        if ((claims.amount > 0 && claims.amount + amount > size.reserve())
            || (!isLight && mayBeSilent(requester.tenant()).isEmpty())) {
          return false;
        }
        claims.amount += amount;
      }
    } finally {
      arriving.addAndGet(-amount);
    }
    try {
      return reserve(
          requester, amount, clock.nanos() + Math.min(waitMax.toNanos(), claims.waitNanosMax));
    } finally {
      synchronized (this) {
        claims.amount -= amount;
      }
    }
  }

  /** A place in line for the current thread, which may do other things while it waits. */
  public synchronized Turn enqueue(Requester requester, long amount) {
    var turn = new Turn(requester, amount);
    boolean isNext = !hasWaiters() || (kept.isKeptFor(requester) && mayPass(requester));
    turn.isGranted = isNext && tryTake(requester, amount);
    if (!turn.isGranted) {
      waiting.add(requester.tenant(), turn);
    }
    return turn;
  }

  /** Counts what can't be refused, even beyond the limit. */
  public synchronized void add(Requester requester, long amount) {
    size.account().add(amount);
    used += amount;
    holders.add(requester, amount);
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
    holders.add(requester, -amount);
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
    long keptFree = used == 0 ? 0 : kept.keptFrom(requester);
    boolean isWithinLimit = used + keptFree + amount <= max || (used == 0 && max > 0);
    if (!isWithinLimit
        || (keptFree > 0 && keptFree + amount > size.account().freeBytes())
        || !(size.account().tryReserve(amount) || tryOverdraw(amount))) {
      return false;
    }
    used += amount;
    holders.add(requester, amount);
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
    holders.add(requester, amount);
    return true;
  }

  /**
   * A tenant that holds little may use the reserve even if no other tenant holds more in this pool:
   * other pools may have used up the account that they share with this one.
   */
  private boolean holdsLittle(Tenant tenant) {
    return held.of(tenant) <= (max == 0 ? size.reserve() : Math.min(size.reserve(), max)) / 4;
  }

  /** Of a line that isn't empty. */
  private Turn first() {
    if (newestFirstUntilNanos.isPresent()
        && clock.nanos() - newestFirstUntilNanos.getAsLong() >= 0) {
      newestFirstUntilNanos = OptionalLong.empty();
    }
    return newestFirstUntilNanos.isPresent() ? waiting.newestOfFirstTenant() : waiting.first();
  }

  private List<Holding> mayBeSilent(Tenant tenant) {
    return content == Content.REQUEST_MEMORY ? holders.thatMayBeSilent(tenant) : List.of();
  }

  private void grant() {
    while (hasWaiters()) {
      Turn first = first();
      if (!first.thread.equals(Thread.currentThread())) {
        LockSupport.unpark(first.thread); // to go on, or to poll
      }
      if (!tryTake(first.requester, first.amount)) {
        return;
      }
      first.granted();
    }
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
        List<Holding> own = List.of();
        synchronized (FairPool.this) {
          grant();
          if (!isGranted && tryTakeOfReserve(requester, amount)) {
            granted();
            grant();
          }
          if (isGranted || nanos <= 0 || thread.isInterrupted()) {
            return isGranted;
          }
          if (first().equals(this)) {
            nanos = Math.min(nanos, POLL_NANOS);
            heavier = holders.thatOutweigh(requester.tenant());
            own = mayBeSilent(requester.tenant());
          }
        }
        takeBack(heavier, own);
        clock.parkNanos(this, nanos);
      }
    }

    private void granted() {
      isGranted = true;
      waiting.remove(requester.tenant(), this);
      if (hasTakenBack) {
        hasTakenBack = false;
        kept.keep(requester, amount);
      }
    }

    private void takeBack(List<Holding> heavier, List<Holding> own) {
      long missing = amount;
      for (Holding holding : heavier) {
        if (missing > 0 && holding.requester().client().cutOffIfSlow()) {
          missing -= holding.amount();
          wasCutOff(holding);
        }
      }
      for (Holding holding : own) {
        if (missing > 0 && holding.requester().client().cutOffIfSilent()) {
          missing -= holding.amount();
          wasCutOff(holding);
        }
      }
    }

    private void wasCutOff(Holding holding) {
      synchronized (FairPool.this) {
        if (content != Content.REQUEST_MEMORY) {
          return;
        }
        kept.drop(holding.requester());
        if (isGranted) { // the client's memory has come back already
          kept.keep(requester, amount);
        } else {
          hasTakenBack = true;
        }
        if (holding.requester().tenant().equals(requester.tenant())) {
          newestFirstUntilNanos = OptionalLong.of(clock.nanos() + NEWEST_FIRST_NANOS);
          grant();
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
