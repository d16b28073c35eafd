package dev.kvorum.kvnode.http.connection;

import dev.kvorum.kvnode.heap.HeapAccount;
import java.util.concurrent.Semaphore;

/**
 * Reserves the heap of one port's connections. When the share is used up, a few spare places each
 * serve one request and close: so idle connections keep neither a deletion nor a probe out. Any
 * thread.
 */
public final class ConnectionMemory {
  /** Helidon's buffer of 8 KiB, the thread's stack, and a small request. */
  public static final int PLAIN_BYTES = 20 << 10;

  /** With the TLS engine, and its buffers at their largest. */
  public static final int TLS_BYTES = 80 << 10;

  /** For all spare places of a port. */
  private static final int SPARE_BYTES = 1 << 20;

  /** A request line and headers up to this size are part of the connection's cost. */
  private static final int SMALL_HEAD_BYTES = 2 << 10;

  /** Never refused: enough to delete the longest key. */
  private static final int GRANTED_HEAD_BYTES = 4 << 10;

  /** As read, and as parsed. */
  private static final int HEAD_COPIES = 2;

  enum Kind {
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

  public ConnectionMemory(HeapAccount account, int bytesEach, int connectionsMax) {
    this.account = account;
    this.bytesEach = bytesEach;
    spareMax = SPARE_BYTES / bytesEach;
    lastingMax = Math.clamp(account.limitBytes() / bytesEach - spareMax, 1, connectionsMax);
    lasting = new Semaphore(lastingMax);
    spare = new Semaphore(spareMax);
  }

  /** Further ones wait in the kernel's backlog, where they take no heap. */
  public int connectionsMax() {
    return lastingMax + spareMax;
  }

  Place take() {
    if (lasting.tryAcquire()) {
      if (account.tryReserve(bytesEach)) {
        return new Place(Kind.LASTING);
      }
      lasting.release();
    }
    account.add(bytesEach);
    return new Place(spare.tryAcquire() ? Kind.SPARE : Kind.REFUSED);
  }

  /** The memory of one connection; for its thread. */
  final class Place {
    private final Kind kind;
    private long headBytes;

    private Place(Kind kind) {
      this.kind = kind;
    }

    Kind kind() {
      return kind;
    }

    /** Watches stay for long, so they leave the last places to other requests. */
    boolean hasRoomForWatch() {
      return kind == Kind.LASTING
          && lasting.availablePermits() >= lastingMax / 16
          && account.freeBytes() >= account.guaranteedBytes() / 4;
    }

    /** Whether there is room for a request line and headers of this size. */
    boolean tryHoldHead(int bytes) {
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

    void release() {
      account.release(bytesEach + headBytes);
      switch (kind) {
        case LASTING -> lasting.release();
        case SPARE -> spare.release();
        case REFUSED -> {}
      }
    }
  }
}
