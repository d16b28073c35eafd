package dev.kvorum.client.call;

import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The connections that wait for a request, the last used one first, and the addresses to avoid.
 * Thread-safe; it closes connections outside its lock.
 */
final class IdleConnections {
  private final int openMax;
  private final Deque<Connection> idle = new ArrayDeque<>();
  private final Map<InetSocketAddress, Long> avoidedUntilNanos = new HashMap<>();

  /** Lent and idle ones. */
  private int open;

  private boolean isClosed;

  IdleConnections(int openMax) {
    this.openMax = openMax;
  }

  @Nullable Connection takeTo(InetSocketAddress address, long nowNanos) {
    return takeNewest(next -> next.address.equals(address), nowNanos);
  }

  /** Takes the last used one that is suitable. */
  @Nullable Connection takeNewest(Predicate<Connection> isSuitable, long nowNanos) {
    return takeUsable(() -> pollFirst(idle.iterator(), isSuitable), nowNanos);
  }

  @Nullable Connection takeOldest(Predicate<Connection> isSuitable, long nowNanos) {
    return takeUsable(() -> pollFirst(idle.descendingIterator(), isSuitable), nowNanos);
  }

  private @Nullable Connection takeUsable(Supplier<@Nullable Connection> poll, long nowNanos) {
    while (true) {
      Connection next;
      synchronized (this) {
        // An expired one is discarded first: under a light load nothing else reaches it.
        next =
            !idle.isEmpty() && idle.getLast().isExpired(nowNanos) ? idle.removeLast() : poll.get();
      }
      if (next == null || !next.isExpired(nowNanos)) {
        return next;
      }
      discard(next);
    }
  }

  private static @Nullable Connection pollFirst(
      Iterator<Connection> all, Predicate<Connection> isSuitable) {
    while (all.hasNext()) {
      Connection next = all.next();
      if (isSuitable.test(next)) {
        all.remove();
        return next;
      }
    }
    return null;
  }

  synchronized boolean has(Predicate<Connection> isSuitable) {
    return idle.stream().anyMatch(isSuitable);
  }

  void add(Connection connection, long nowNanos) {
    connection.becomeIdle(nowNanos);
    synchronized (this) {
      if (!isClosed && connection.isWanted) {
        idle.push(connection);
        return;
      }
    }
    discard(connection);
  }

  /** Counts a new connection. At the limit it replaces an idle one, whose address is avoided. */
  void opened() {
    Connection surplus;
    synchronized (this) {
      surplus = ++open > openMax ? idle.pollLast() : null;
    }
    if (surplus != null) {
      discard(surplus);
    }
  }

  synchronized void closed() {
    open--;
  }

  void discard(Connection connection) {
    closed();
    connection.http.abort();
  }

  void discardAll(Predicate<Connection> isSuspect) {
    for (Connection next : snapshot()) {
      if (isSuspect.test(next) && remove(next)) {
        discard(next);
      }
    }
  }

  synchronized void avoid(InetSocketAddress address, long nowNanos, long nanos) {
    avoidedUntilNanos.values().removeIf(until -> until - nowNanos <= 0);
    avoidedUntilNanos.put(address, nowNanos + nanos);
  }

  /** For how long the address is still avoided; not above 0 if it isn't. */
  synchronized long avoidedNanos(InetSocketAddress address, long nowNanos) {
    Long until = avoidedUntilNanos.get(address);
    return until == null ? 0 : until - nowNanos;
  }

  /** Lent connections are closed when they come back. */
  void close() {
    synchronized (this) {
      isClosed = true;
    }
    discardAll(connection -> true);
  }

  private synchronized Connection[] snapshot() {
    return idle.toArray(new Connection[0]);
  }

  private synchronized boolean remove(Connection connection) {
    return idle.remove(connection);
  }
}
