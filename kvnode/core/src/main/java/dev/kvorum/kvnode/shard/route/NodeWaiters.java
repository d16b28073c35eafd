package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.shard.replica.line.Awaited;
import dev.kvorum.kvnode.shard.replica.line.LineReply;
import dev.kvorum.kvnode.shard.replica.line.LineRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The requests of this node that wait in lines. For each shard with waiters, one thread listens to
 * the leader and passes its calls on. Any thread.
 */
final class NodeWaiters {

  /** How much longer than the leader's own limit an answer may take. */
  private static final long GRACE_NANOS = Duration.ofSeconds(2).toNanos();

  private final long runId;
  private final Clock clock;
  private final Executor threads;
  private final AtomicLong lastTicket = new AtomicLong();

  /** A place is here before it asks the leader, since its call may overtake the answer. */
  private final Map<Long, LinePlace> byTicket = new ConcurrentHashMap<>();

  /** Invariant: each session here has a thread that listens. */
  private final Map<Session, Set<LinePlace>> listened = new HashMap<>();

  private final Map<LinePlace, Session> sessionOf = new HashMap<>();

  private record Session(long shard, long id) {}

  /**
   * @param runId differs for each start of each node
   */
  NodeWaiters(long runId, Clock clock, Executor threads) {
    this.runId = runId;
    this.clock = clock;
    this.threads = threads;
  }

  /** For the current thread, which closes it. */
  LinePlace newPlace(Awaited awaited) {
    var place = new LinePlace(this, lastTicket.incrementAndGet(), awaited, clock);
    byTicket.put(place.ticket(), place);
    return place;
  }

  LineReply join(Shard leader, LinePlace place, long waitNanos, long untilNanos) {
    place.setLeader(leader);
    return ask(
        leader,
        new LineRequest.Join(runId, place.ticket(), place.awaited(), waitNanos),
        untilNanos);
  }

  /**
   * Makes sure that a thread listens to the session of a place.
   *
   * @param awaitLeader returns when the shard serves again, or has not done so for a while
   */
  void listen(Shard leader, long shard, long sessionId, LinePlace place, Runnable awaitLeader) {
    var session = new Session(shard, sessionId);
    boolean isFirst;
    synchronized (this) {
      isFirst = !listened.containsKey(session);
      listened.computeIfAbsent(session, _ -> new LinkedHashSet<>()).add(place);
      sessionOf.put(place, session);
    }
    if (isFirst) {
      threads.execute(() -> listenWhileNeeded(leader, session, awaitLeader));
    }
  }

  private void listenWhileNeeded(Shard leader, Session session, Runnable awaitLeader) {
    List<Long> heard = List.of();
    while (!heard.isEmpty() || !endIfUnused(session)) {
      long untilNanos = clock.nanos() + LineRequest.Listen.NANOS_MAX + GRACE_NANOS;
      if (!(ask(leader, new LineRequest.Listen(runId, session.id(), heard), untilNanos)
          instanceof LineReply.Called(List<Long> tickets))) {
        loseAll(session, awaitLeader);
        return;
      }
      for (long ticket : tickets) {
        LinePlace place = byTicket.get(ticket);
        if (place != null) {
          place.call();
        } else {
          sendLeave(leader, ticket, false); // the first one may have got lost
        }
      }
      heard = tickets;
    }
  }

  private synchronized boolean endIfUnused(Session session) {
    return listened.remove(session, Set.of());
  }

  /** The waiters sleep through an election. Otherwise thousands of them search for the leader. */
  private void loseAll(Session session, Runnable awaitLeader) {
    List<LinePlace> lost;
    synchronized (this) {
      lost = List.copyOf(Objects.requireNonNull(listened.remove(session)));
      lost.forEach(sessionOf::remove);
    }
    try {
      if (!lost.isEmpty()) {
        awaitLeader.run();
      }
    } finally {
      lost.forEach(LinePlace::lose);
    }
  }

  /** Waits for no answer. A leader that misses it ends the turn by itself. */
  void sendLeave(Shard leader, long ticket, boolean triesOnceMore) {
    leader.send(
        new LineRequest.Leave(runId, ticket, triesOnceMore), clock.nanos() + GRACE_NANOS, _ -> {});
  }

  synchronized void remove(LinePlace place) {
    byTicket.remove(place.ticket());
    Session session = sessionOf.remove(place);
    if (session != null) {
      Objects.requireNonNull(listened.get(session)).remove(place);
    }
  }

  private static LineReply ask(Shard leader, LineRequest request, long untilNanos) {
    var reply = new ResultWaiter<LineReply>();
    leader.send(request, untilNanos, reply);
    return reply.await();
  }
}
