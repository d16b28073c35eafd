package dev.kvorum.client.call;

import dev.kvorum.client.http.HttpConnection;
import dev.kvorum.client.route.Routes;
import java.net.InetSocketAddress;
import java.time.Duration;

/** A connection of the pool, with its age. One thread has it at a time. */
final class Connection {

  private static final long LIFE_NANOS_MIN = Duration.ofSeconds(270).toNanos();
  private static final long LIFE_SPREAD_NANOS = Duration.ofSeconds(60).toNanos();

  final HttpConnection http;
  final InetSocketAddress address;

  /** The node that it has reached, once it was asked for routes. */
  volatile String node = Routes.UNKNOWN_NODE;

  /** Whether the pool keeps it after its loan. */
  boolean isWanted = true;

  private final long expiresAtNanos;
  private long idleSinceNanos;

  Connection(HttpConnection http, InetSocketAddress address, long nowNanos) {
    this.http = http;
    this.address = address;
    idleSinceNanos = nowNanos;
    // Connections that were opened together are replaced one by one.
    long spread = Math.floorMod(nowNanos * 0x9E3779B97F4A7C15L, LIFE_SPREAD_NANOS);
    expiresAtNanos = nowNanos + LIFE_NANOS_MIN + spread;
  }

  void becomeIdle(long nowNanos) {
    idleSinceNanos = nowNanos;
  }

  boolean wasUsedSince(long nanos) {
    return idleSinceNanos - nanos > 0;
  }

  /** Old connections are replaced, so that new nodes get their share of the load. */
  boolean isExpired(long nowNanos) {
    return nowNanos - expiresAtNanos > 0;
  }

  boolean needsPing(long nowNanos) {
    return nowNanos - idleSinceNanos >= HttpConnection.PING_AFTER_NANOS;
  }
}
