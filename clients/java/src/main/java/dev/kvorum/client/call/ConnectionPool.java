package dev.kvorum.client.call;

import dev.kvorum.client.http.ConnectFailedException;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.HttpConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lends connections. New ones go to the endpoints in turn, and to the addresses of each in turn. An
 * address that has failed lately, is silent, or has asked the call to wait is used only if no other
 * takes a connection; then the one that is free first. Thread-safe.
 */
final class ConnectionPool {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration AVOID_BROKEN = Duration.ofSeconds(10);

  final Silences silences;

  private final List<Endpoint> endpoints;
  private final LongSupplier clock;
  private final Duration connectTimeout;
  private final boolean isSticky;
  private final IdleConnections idle;
  private final AtomicInteger turns = new AtomicInteger();

  /** Whether an idle connection to an avoided address will do. */
  private enum Reuse {
    IDLE,
    NONE
  }

  /**
   * @param addresses how many its host has
   */
  private record Target(Endpoint endpoint, InetSocketAddress address, int addresses) {}

  /**
   * @param clock for the age of connections, in nanoseconds
   */
  ConnectionPool(List<Endpoint> endpoints, int connectionsMax, LongSupplier clock) {
    this(endpoints, connectionsMax, clock, CONNECT_TIMEOUT, false);
  }

  /**
   * @param isSticky whether new connections go to the same address until it fails
   */
  ConnectionPool(
      List<Endpoint> endpoints,
      int connectionsMax,
      LongSupplier clock,
      Duration connectTimeout,
      boolean isSticky) {
    this(endpoints, connectionsMax, clock, connectTimeout, isSticky, new Silences(clock));
  }

  private ConnectionPool(
      List<Endpoint> endpoints,
      int connectionsMax,
      LongSupplier clock,
      Duration connectTimeout,
      boolean isSticky,
      Silences silences) {
    this.silences = silences;
    this.connectTimeout = connectTimeout;
    this.isSticky = isSticky;
    this.endpoints = endpoints;
    this.clock = clock;
    idle = new IdleConnections(connectionsMax);
  }

  /** Another pool with one connection. Both learn from each other which addresses are silent. */
  ConnectionPool dedicated() {
    return new ConnectionPool(endpoints, 1, System::nanoTime, connectTimeout, isSticky, silences);
  }

  /**
   * The caller must end the loan by {@link #giveBack} or {@link #discard}.
   *
   * @param holds of the call. The connection may be to an address whose hold is not over yet.
   */
  Connection borrow(long deadlineNanos, Holds holds) throws Endpoints.NoneReachable {
    Connection kept = borrowIdle(connection -> nanosUntilFree(connection.address, holds) <= 0);
    return kept != null ? kept : next(Reuse.IDLE, deadlineNanos, holds);
  }

  private long nanosUntilFree(InetSocketAddress address, Holds holds) {
    long avoidedNanos = idle.avoidedNanos(address, clock.getAsLong());
    // A sticky pool stays with a node that takes long to answer.
    long silentNanos = isSticky ? 0 : silences.avoidedNanos(address);
    return Math.max(Math.max(avoidedNanos, silentNanos), holds.nanosLeft(address));
  }

  /** As {@link #borrow}, of the last used one that is suitable, even if its address is avoided. */
  @Nullable Connection borrowIdle(Predicate<Connection> isSuitable) {
    return idle.takeNewest(isSuitable, clock.getAsLong());
  }

  @Nullable Connection borrowOldest(Predicate<Connection> isSuitable) {
    return idle.takeOldest(isSuitable, clock.getAsLong());
  }

  boolean hasAnsweredSince(String node, long nanos) {
    return idle.has(connection -> connection.node.equals(node) && connection.wasUsedSince(nanos));
  }

  /** As {@link #borrow}, of a new one. */
  Connection open(long deadlineNanos) throws Endpoints.NoneReachable {
    return next(Reuse.NONE, deadlineNanos, new Holds());
  }

  private Connection next(Reuse reuse, long deadlineNanos, Holds holds)
      throws Endpoints.NoneReachable {
    int turn = turns.getAndAdd(isSticky ? 0 : 1) & (Integer.MAX_VALUE >> 1);
    Map<String, ConnectFailedException> failures = new LinkedHashMap<>();
    Map<Target, Long> avoidedNanos = new LinkedHashMap<>();
    for (int i = turn; i < turn + endpoints.size(); i++) {
      Endpoint endpoint = endpoints.get(i % endpoints.size());
      for (Target target : resolve(endpoint, turn / endpoints.size(), failures)) {
        if (holds.outlasts(target.address(), deadlineNanos)) {
          continue;
        }
        long nanos = nanosUntilFree(target.address(), holds);
        if (nanos > 0) {
          avoidedNanos.put(target, nanos);
          continue;
        }
        Connection opened = open(target, deadlineNanos, failures);
        if (opened != null) {
          return opened;
        }
      }
    }
    return borrowAvoided(avoidedNanos, reuse, deadlineNanos, failures);
  }

  private Connection borrowAvoided(
      Map<Target, Long> avoidedNanos,
      Reuse reuse,
      long deadlineNanos,
      Map<String, ConnectFailedException> failures)
      throws Endpoints.NoneReachable {
    long now = clock.getAsLong();
    for (var next :
        avoidedNanos.entrySet().stream().sorted(Map.Entry.comparingByValue()).toList()) {
      Connection kept = reuse == Reuse.IDLE ? idle.takeTo(next.getKey().address(), now) : null;
      Connection connection = kept != null ? kept : open(next.getKey(), deadlineNanos, failures);
      if (connection != null) {
        return connection;
      }
    }
    throw new Endpoints.NoneReachable(List.copyOf(failures.values()));
  }

  private static List<Target> resolve(
      Endpoint endpoint, int turn, Map<String, ConnectFailedException> failures) {
    List<Target> targets = new ArrayList<>();
    try {
      InetAddress[] addresses = InetAddress.getAllByName(endpoint.host());
      for (int i = turn; i < turn + addresses.length; i++) {
        InetAddress address = addresses[i % addresses.length];
        targets.add(
            new Target(
                endpoint, new InetSocketAddress(address, endpoint.port()), addresses.length));
      }
    } catch (UnknownHostException unknown) {
      failures.put(endpoint.toString(), new ConnectFailedException(endpoint, unknown));
    }
    return targets;
  }

  private @Nullable Connection open(
      Target target, long deadlineNanos, Map<String, ConnectFailedException> failures) {
    // An address that is silent must leave time for the next one.
    long shareNanos =
        Math.max(connectTimeout.toNanos() / target.addresses(), CONNECT_TIMEOUT.toNanos());
    long usualNanos = Math.min(connectTimeout.toNanos(), shareNanos);
    long nanos = Math.min(usualNanos, (deadlineNanos - System.nanoTime()) / 2);
    silences.beginWait(target.address());
    try {
      var http = HttpConnection.open(target.endpoint(), target.address(), Duration.ofNanos(nanos));
      idle.opened();
      return new Connection(http, target.address(), clock.getAsLong());
    } catch (ConnectFailedException nothingSent) {
      failures.put(target.endpoint().toString(), nothingSent);
      boolean isCutOffByCaller =
          Thread.currentThread().isInterrupted() || (nanos < usualNanos && nothingSent.isLate());
      if (!isCutOffByCaller) {
        avoid(target.address(), AVOID_BROKEN);
      }
      if (nothingSent.isOfTls()
          && target.endpoint().credentials().tls().orElseThrow()
              instanceof ReloadingCredential<?> files) {
        files.reload();
      }
      return null;
    } finally {
      silences.endWait(target.address());
    }
  }

  /**
   * Checks a borrowed connection that has been idle: a request over a dead one would wait in vain,
   * and have an unknown outcome. If it is dead, its loan ends. The others that were idle go with
   * it, as they are likely to be dead too.
   */
  boolean isAlive(Connection connection, long deadlineNanos) {
    long now = clock.getAsLong();
    if (!connection.needsPing(now)) {
      return true;
    }
    // A call that is short of time only finds out whether the connection was closed.
    boolean hasTime = deadlineNanos - System.nanoTime() > HttpConnection.PING_NANOS_MAX * 3 / 2;
    if (hasTime ? connection.http.ping() : connection.http.probe()) {
      return true;
    }
    discard(connection);
    if (!Thread.currentThread().isInterrupted()) {
      idle.discardAll(other -> other.needsPing(now));
    }
    return false;
  }

  void giveBack(Connection connection) {
    idle.add(connection, clock.getAsLong());
  }

  void discard(Connection connection) {
    idle.discard(connection);
  }

  /** Ends the loan of a connection that its borrower keeps. */
  void detach() {
    idle.closed();
  }

  /** The other connections to an address that has lost a request are likely to lose theirs. */
  void lostAt(InetSocketAddress address) {
    avoid(address, AVOID_BROKEN);
    closeIdleTo(address);
  }

  void closeIdleTo(InetSocketAddress address) {
    idle.discardAll(connection -> connection.address.equals(address));
  }

  void avoid(InetSocketAddress address, Duration time) {
    if (isSticky && idle.avoidedNanos(address, clock.getAsLong()) <= 0) {
      turns.incrementAndGet();
    }
    idle.avoid(address, clock.getAsLong(), time.toNanos());
  }

  void closeIdle() {
    idle.discardAll(connection -> true);
  }

  void close() {
    idle.close();
  }
}
