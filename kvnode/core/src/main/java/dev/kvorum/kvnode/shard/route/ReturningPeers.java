package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.clock.TimeAway;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Holds forwarded writes back until their sender can know whether it was away (safety rule A31). A
 * machine whose clocks have all stood still learns that only from the answer to a ping, and may
 * have sent an old write by then. Thread-safe.
 */
public final class ReturningPeers {

  /** Writes go to a restarted node after this time, even if no ping was answered. */
  private static final long ANSWER_NANOS_MAX = Duration.ofSeconds(1).toNanos();

  /**
   * @param refusedUntilNanos the node's writes are refused before this time
   */
  private record Contact(long heardNanos, long refusedUntilNanos) {}

  private final Clock clock;
  private final Contact neverHeard;
  private final Map<Long, Contact> contacts = new ConcurrentHashMap<>();

  /** When each node was found restarted, until it answers a ping. */
  private final Map<Long, Long> restartedNanos = new ConcurrentHashMap<>();

  ReturningPeers(Clock clock) {
    this.clock = clock;
    neverHeard = new Contact(clock.nanos(), clock.nanos());
  }

  /** Whether a node is back from a long silence for too short a time. */
  boolean refusesWritesOf(long node) {
    Contact contact = contacts.getOrDefault(node, neverHeard);
    long now = clock.nanos();
    return now - (wasSilent(contact) ? heard(node) : contact).refusedUntilNanos() < 0;
  }

  /**
   * As a leader, such a node would propose its old writes by itself. If this node was away too, it
   * leaves that to the others, so that nodes which slept together elect a leader at once.
   */
  boolean refusesToElect(long node) {
    return refusesWritesOf(node) && !clock.away().dropsWritesOf(clock.nanos());
  }

  /** A node that has restarted doesn't know for how long this one has been silent. */
  boolean awaitsAnswerOf(long node) {
    Long since = restartedNanos.isEmpty() ? null : restartedNanos.get(node);
    return since != null && clock.nanos() - since < ANSWER_NANOS_MAX;
  }

  void pulsed(long node) {
    heard(node);
  }

  /**
   * A restart doesn't reset a node's silence, because the new process may have been paused before
   * this node met it. For a node that was unknown so far, the silence begins now.
   */
  void restarted(long node) {
    long now = clock.nanos();
    contacts.putIfAbsent(node, new Contact(now, now));
    restartedNanos.put(node, now);
  }

  /** The node has answered a ping, and this node has compared their dates. */
  public void answered(long node) {
    restartedNanos.remove(node);
  }

  void forget(Collection<Long> removedNodes) {
    contacts.keySet().removeIf(removedNodes::contains);
    restartedNanos.keySet().removeIf(removedNodes::contains);
  }

  private Contact heard(long node) {
    return contacts.compute(
        node,
        (_, known) -> {
          Contact before = known == null ? neverHeard : known;
          long now = clock.nanos();
          return new Contact(
              now,
              wasSilent(before) ? now + TimeAway.CATCH_UP.toNanos() : before.refusedUntilNanos());
        });
  }

  private boolean wasSilent(Contact contact) {
    return clock.nanosSince(contact.heardNanos()) > TimeAway.LONG.toNanos();
  }
}
