package dev.kvorum.kvnode.fair;

import dev.kvorum.kvnode.heap.TenantLedger;
import dev.kvorum.kvnode.shard.replica.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Keeps the memory that a request has taken back from a slow client free for that request. A scan
 * gives its memory back after each page. Otherwise the next slow client would take it, and the scan
 * would wait half a second for every page. Not thread-safe.
 */
final class KeptRoom {

  private static final long KEPT_NANOS = Duration.ofSeconds(2).toNanos();

  private record Room(long amount, long untilNanos) {}

  private final TenantLedger held;
  private final ToLongFunction<Requester> holding;
  private final Clock clock;
  private final Map<Requester, Room> rooms = new HashMap<>();

  /**
   * @param holding what a requester has reserved in the pool now
   */
  KeptRoom(TenantLedger held, ToLongFunction<Requester> holding, Clock clock) {
    this.held = held;
    this.holding = holding;
    this.clock = clock;
  }

  void keep(Requester requester, long amount) {
    rooms.put(requester, new Room(amount, clock.nanos() + KEPT_NANOS));
  }

  void drop(Requester requester) {
    rooms.remove(requester);
  }

  boolean isKeptFor(Requester requester) {
    dropExpired();
    return !rooms.isEmpty() && rooms.containsKey(requester);
  }

  /** What a requester must leave free. Nothing is kept for a tenant that outweighs its own. */
  long keptFrom(Requester taker) {
    dropExpired();
    if (rooms.isEmpty() || rooms.containsKey(taker)) {
      return 0;
    }
    return rooms.entrySet().stream()
        .filter(room -> !held.outweighs(room.getKey().tenant(), taker.tenant()))
        .mapToLong(
            room -> Math.max(0, room.getValue().amount() - holding.applyAsLong(room.getKey())))
        .sum();
  }

  private void dropExpired() {
    if (!rooms.isEmpty()) {
      long now = clock.nanos();
      rooms.values().removeIf(room -> now - room.untilNanos() >= 0);
    }
  }
}
