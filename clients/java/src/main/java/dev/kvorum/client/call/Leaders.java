package dev.kvorum.client.call;

import dev.kvorum.client.route.PartitionHash;
import dev.kvorum.client.route.Routes;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Gives the calls of a keyspace connections to the leaders of their shards. No call waits for that:
 * it takes another connection, whose node forwards it, and the {@link RouteRefresher} looks for a
 * better one. Thread-safe.
 */
public final class Leaders {
  /** So many calls pay for a question about routes. A short program asks none. */
  public static final int CALLS_PER_REFRESH = 32;

  final Transport transport;
  final String keyspace;

  /** Leaders to which a call has found no idle connection. */
  final Set<String> missed = ConcurrentHashMap.newKeySet();

  /** The attempts under way that may be given up. Whoever removes one owns its connection. */
  final Map<Connection, Sent> abortable = new ConcurrentHashMap<>();

  final AtomicLong calls = new AtomicLong();
  final AtomicBoolean hasRefresher = new AtomicBoolean();
  volatile @Nullable Routes routes;

  record Sent(int hash, long atNanos) {}

  public Leaders(Transport transport, String keyspace) {
    this.transport = transport;
    this.keyspace = keyspace;
  }

  /** Counts a call. Returns nothing until a node has told the routes. */
  public Optional<Route> routeOf(byte[] key) {
    if (calls.incrementAndGet() % CALLS_PER_REFRESH == 0
        && !hasRefresher.getAndSet(true)
        && !Daemons.tryStart("kvorum-routes-" + keyspace, new RouteRefresher(this))) {
      hasRefresher.set(false); // calls work without routes, and a later one tries again
    }
    Routes known = routes;
    if (known == null) {
      return Optional.empty();
    }
    int hash = PartitionHash.of(key);
    return Optional.of(new Route(this, hash, known.shardOf(hash).id()));
  }

  /**
   * Takes an idle connection to the leader of a hash.
   *
   * @param failed the node of the call's last attempt, which doesn't get the next
   */
  @Nullable Connection borrow(int hash, String failed) {
    Routes known = routes;
    if (known == null || known.isLeaderless()) {
      return null;
    }
    String leader = known.shardOf(hash).leader();
    if (leader.equals(Routes.UNKNOWN_NODE)) {
      missed.add(leader);
      return null;
    }
    if (leader.equals(failed)) {
      return null;
    }
    Connection connection = transport.pool.borrowIdle(idle -> idle.node.equals(leader));
    if (connection == null) {
      missed.add(leader);
    }
    return connection;
  }
}
