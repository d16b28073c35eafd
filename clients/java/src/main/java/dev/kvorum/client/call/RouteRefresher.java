package dev.kvorum.client.call;

import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.JsonLines;
import dev.kvorum.client.http.KeyTarget;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.Response;
import dev.kvorum.client.route.Routes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * The thread that keeps the {@link Leaders} of a busy keyspace current. Each answer about routes
 * also tells which node its connection has reached. So it finds a leader by opening connections to
 * the endpoints until one gets there, which works through a ClusterIP Service, too.
 */
final class RouteRefresher implements Runnable {
  private static final long TICK_NANOS = Duration.ofMillis(50).toNanos();
  private static final long REFRESH_NANOS = Duration.ofSeconds(1).toNanos();
  private static final Duration QUESTION_TIME = Duration.ofSeconds(1);
  private static final long OVERDUE_NANOS = Duration.ofMillis(250).toNanos();

  /** Giving up sooner would add repeats to the load of nodes that are only slow. */
  private static final long ABORT_NANOS = Duration.ofMillis(750).toNanos();

  /**
   * Attempts are given up only so long after a change of leaders. Otherwise their node is more
   * likely slow than frozen, and a write would be put in doubt for nothing.
   */
  private static final long FAILOVER_NANOS = Duration.ofSeconds(10).toNanos();

  /** Connections that may be tried for each leader after a change; then one in a slow pace. */
  private static final int SEARCHES_PER_LEADER = 8;

  private static final long SLOW_SEARCH_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long IDLE_NANOS = Duration.ofSeconds(30).toNanos();

  private final Leaders leaders;
  private final ConnectionPool pool;
  private final Request question;
  private long askedAtNanos = System.nanoTime();
  private long searchedAtNanos = askedAtNanos;
  private long refreshAtNanos = askedAtNanos;
  private long failoverUntilNanos = askedAtNanos - IDLE_NANOS;
  private long refreshAtCalls;
  private int searchesLeft = SEARCHES_PER_LEADER;

  RouteRefresher(Leaders leaders) {
    this.leaders = leaders;
    pool = leaders.transport.pool;
    question = Request.get(KeyTarget.ofKeyspace(leaders.keyspace)).withParameter("routes=true");
  }

  @Override
  public void run() {
    try {
      while (!leaders.transport.isClosed() && !Thread.currentThread().isInterrupted()) {
        long now = System.nanoTime();
        if (now - refreshAtNanos > IDLE_NANOS && now - askedAtNanos > IDLE_NANOS) {
          return;
        }
        tick(now);
        LockSupport.parkNanos(TICK_NANOS);
      }
    } finally {
      leaders.hasRefresher.set(false);
    }
  }

  private void tick(long now) {
    Set<String> silent = abortOverdue(now);
    leaders.missed.removeIf(
        leader -> !leader.equals(Routes.UNKNOWN_NODE) && silent.contains(leader));
    if (!leaders.missed.isEmpty()
        && (searchesLeft > 0 || now - searchedAtNanos > SLOW_SEARCH_NANOS)) {
      searchesLeft = Math.max(0, searchesLeft - 1);
      searchedAtNanos = now;
      ask(this::search);
    } else if ((!silent.isEmpty() && now - askedAtNanos > 2 * TICK_NANOS)
        || (now - refreshAtNanos >= 0 && leaders.calls.get() >= refreshAtCalls)) {
      ask((call, deadlineNanos) -> refresh(call, deadlineNanos, silent));
    }
  }

  /**
   * Gives up the overdue attempts whose shard is led by another node that answers. Their calls are
   * repeated there, and don't wait for a frozen node. Returns the nodes with overdue attempts.
   */
  private Set<String> abortOverdue(long now) {
    Set<String> silent = new HashSet<>();
    Routes routes = leaders.routes;
    leaders.abortable.forEach(
        (connection, sent) -> {
          if (routes == null || now - sent.atNanos() < OVERDUE_NANOS) {
            return;
          }
          silent.add(connection.node);
          pool.avoid(connection.address, QUESTION_TIME);
          String leader = routes.shardOf(sent.hash()).leader();
          if (sent.atNanos() - failoverUntilNanos >= 0
              || leader.equals(Routes.UNKNOWN_NODE)
              || leader.equals(connection.node)) {
            return;
          }
          if (!pool.hasAnsweredSince(leader, sent.atNanos() + OVERDUE_NANOS)) {
            leaders.missed.add(leader);
          } else if (now - sent.atNanos() >= ABORT_NANOS
              && leaders.abortable.remove(connection, sent)) {
            connection.http.abort();
          }
        });
    return silent;
  }

  private interface Question {
    void ask(Call call, long deadlineNanos) throws Endpoints.NoneReachable;
  }

  private void ask(Question how) {
    askedAtNanos = System.nanoTime();
    refreshAtNanos = askedAtNanos + REFRESH_NANOS;
    refreshAtCalls = leaders.calls.get() + Leaders.CALLS_PER_REFRESH;
    long deadlineNanos = askedAtNanos + QUESTION_TIME.toNanos();
    try (Call call = leaders.transport.begin(deadlineNanos)) {
      how.ask(call, deadlineNanos);
    } catch (CallFailedException | Endpoints.NoneReachable | RuntimeException failed) {
      // Calls work without routes, and report the same obstacle.
      ClientLog.debug("No routes of " + leaders.keyspace + ": " + failed.getMessage());
    }
  }

  /** Asks over the connection that has been idle for longest, so all nodes get their turn. */
  private void refresh(Call call, long deadlineNanos, Set<String> silent)
      throws Endpoints.NoneReachable {
    Connection oldest = pool.borrowOldest(idle -> !silent.contains(idle.node));
    Connection connection =
        oldest != null && pool.isAlive(oldest, deadlineNanos) ? oldest : pool.open(deadlineNanos);
    call.attemptOver(connection, question, answer -> learn(answer, connection));
  }

  /** Keeps a new connection only if it has reached a leader that was missed. */
  private void search(Call call, long deadlineNanos) throws Endpoints.NoneReachable {
    Connection connection = pool.open(deadlineNanos);
    connection.isWanted = false;
    leaders.missed.remove(Routes.UNKNOWN_NODE);
    call.attemptOver(connection, question, answer -> learn(answer, connection));
  }

  private Routes learn(Response answer, Connection connection) throws IOException {
    Routes told = read(answer);
    Routes earlier = leaders.routes;
    Routes merged = earlier == null ? told : told.after(earlier);
    connection.node = told.node();
    connection.isWanted |= leaders.missed.remove(told.node());
    leaders.routes = merged;
    boolean hasChanged = earlier != null && !merged.shards().equals(earlier.shards());
    if (hasChanged) {
      failoverUntilNanos = System.nanoTime() + FAILOVER_NANOS;
    }
    if (earlier == null || hasChanged) {
      leaders.missed.retainAll(merged.leaders());
      searchesLeft = SEARCHES_PER_LEADER * merged.leaders().size();
    }
    return merged;
  }

  private static Routes read(Response answer) throws IOException {
    List<Map<String, String>> lines = new ArrayList<>();
    try (var json = new JsonLines(answer.body())) {
      for (Map<String, String> line = json.next(); !line.isEmpty(); line = json.next()) {
        lines.add(line);
      }
    }
    return Routes.of(lines);
  }
}
