package dev.kvorum.kvnode.admission;

import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.fair.FairPool;
import dev.kvorum.kvnode.fair.PoolSize;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.heap.TenantLedger;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reserves the heap of one port's connections. When the share is used up, a few spare places each
 * serve one request and close: so idle connections keep neither a deletion nor a probe out. Tenants
 * with few connections may stay in half of those places, and with watches in a further quarter. Any
 * thread.
 */
public final class ConnectionMemory {
  /** Helidon's buffer of 8 KiB, the thread's stack, and a small request. */
  public static final int PLAIN_BYTES = 20 << 10;

  /** With the TLS engine, and its buffers at their largest. */
  public static final int TLS_BYTES = 80 << 10;

  /** For all spare places of a port. */
  private static final int SPARE_BYTES = 1 << 20;

  /** Connections that wait for a spare place overdraw the share. */
  private static final int WAITING_PER_SPARE = 4;

  /** A request line and headers up to this size are part of the connection's cost. */
  private static final int SMALL_HEAD_BYTES = 2 << 10;

  /** Never refused: enough to delete the longest key. */
  private static final int GRANTED_HEAD_BYTES = 4 << 10;

  /** As read, and as parsed. */
  private static final int HEAD_COPIES = 2;

  public enum Kind {
    LASTING,
    SPARE,
    REFUSED
  }

  private final HeapAccount account;
  private final int bytesEach;
  private final int lastingMax;
  private final int spareMax;
  private final Semaphore lasting;
  private final Semaphore spare;
  private final TenantLedger held;

  /** A lasting place is taken before its tenant is known, so this pool gives out only a reserve. */
  private final FairPool ofTenants;

  /** Only a watch must stay, so a tenant's other connections can't use up this reserve. */
  private final FairPool ofWatches;

  /**
   * @param connectionsMax limits the lasting places
   * @param socketsMax limits all places together, by the files that the process may open
   */
  public ConnectionMemory(HeapBudget heap, int bytesEach, int connectionsMax, int socketsMax) {
    account = heap.account(HeapShare.CONNECTIONS);
    this.bytesEach = bytesEach;
    spareMax = Math.min(SPARE_BYTES / bytesEach, socketsMax / 2);
    lastingMax =
        Math.clamp(
            account.limitBytes() / bytesEach - spareMax,
            1,
            Math.min(connectionsMax, socketsMax - spareMax));
    lasting = new Semaphore(lastingMax);
    spare = new Semaphore(spareMax, true);
    held = heap.ledger("connections");
    ofTenants = new FairPool(held, PoolSize.ofPlaces(0, spareMax / 2), Clock.SYSTEM);
    ofWatches =
        new FairPool(TenantLedger.unlisted(), PoolSize.ofPlaces(0, spareMax / 4), Clock.SYSTEM);
  }

  /** Further ones wait in the kernel's backlog, where they take no heap. */
  public int connectionsMax() {
    return lastingMax + spareMax;
  }

  public boolean hasSparePlace() {
    return spare.availablePermits() > 0;
  }

  /**
   * @param waitMax for a spare place, where other shares or ports have taken the memory
   */
  public Place take(Duration waitMax) {
    if (lasting.tryAcquire()) {
      if (account.tryReserve(bytesEach)) {
        return new Place(Kind.LASTING);
      }
      lasting.release();
    }
    account.add(bytesEach);
    return new Place(awaitSpare(waitMax) ? Kind.SPARE : Kind.REFUSED);
  }

  private boolean awaitSpare(Duration waitMax) {
    try {
      return spare.getQueueLength() < WAITING_PER_SPARE * spareMax
          && spare.tryAcquire(waitMax.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** The memory of one connection; for its thread. */
  public final class Place {
    private final Kind kind;
    private long headBytes;
    private volatile @Nullable Requester owner;
    private volatile @Nullable Requester reservedWatcher;

    private Place(Kind kind) {
      this.kind = kind;
    }

    public Kind kind() {
      return kind;
    }

    /** Counts the connection for the tenant of its first request. */
    public void assign(Requester requester) {
      if (owner != null) {
        return;
      }
      if (kind == Kind.LASTING) {
        held.add(requester.tenant(), 1);
        owner = requester;
      } else if (ofTenants.tryReserve(requester, 1)) {
        owner = requester;
      }
    }

    /** Whether it may serve further requests. Any thread. */
    public boolean isLasting() {
      return kind == Kind.LASTING || owner != null || reservedWatcher != null;
    }

    public boolean tryAdmitWatch(Requester requester) {
      if (reservedWatcher != null || hasRoomForWatch(requester.tenant())) {
        return true;
      }
      if (!ofWatches.tryReserve(requester, 1)) {
        return false;
      }
      reservedWatcher = requester;
      return true;
    }

    /** Gives back the place in the watches' reserve, if the connection has one. */
    public void endWatch() {
      Requester watcher = reservedWatcher;
      if (watcher != null) {
        reservedWatcher = null;
        ofWatches.release(watcher, 1);
      }
    }

    /** Watches stay for long, so they leave the last places to other requests and tenants. */
    private boolean hasRoomForWatch(Tenant tenant) {
      boolean hasPlenty =
          lasting.availablePermits() >= lastingMax / 16
              && account.freeBytes() >= account.guaranteedBytes() / 4;
      return isLasting()
          && (hasPlenty || held.ofUser(tenant.user()) <= spareMax / 4 || held.isOutweighed(tenant));
    }

    /** Whether there is room for a request line and headers of this size. */
    public boolean tryHoldHead(int bytes) {
      long more = (long) HEAD_COPIES * (bytes - SMALL_HEAD_BYTES) - headBytes;
      if (more <= 0) {
        return true;
      }
      if (kind == Kind.SPARE || bytes <= GRANTED_HEAD_BYTES) {
        account.add(more);
      } else if (!account.tryReserve(more)) {
        return false;
      }
      headBytes += more;
      return true;
    }

    public void release() {
      Requester counted = owner;
      if (counted != null && kind == Kind.LASTING) {
        held.add(counted.tenant(), -1);
      } else if (counted != null) {
        ofTenants.release(counted, 1);
      }
      endWatch();
      account.release(bytesEach + headBytes);
      switch (kind) {
        case LASTING -> lasting.release();
        case SPARE -> spare.release();
        case REFUSED -> {}
      }
    }
  }
}
