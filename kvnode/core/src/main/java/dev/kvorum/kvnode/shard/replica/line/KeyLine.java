package dev.kvorum.kvnode.shard.replica.line;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import java.time.Duration;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The waiters of one key. A free key calls the oldest put, and a changed key calls all gets. */
final class KeyLine {

  /** A waiter that hasn't ended its turn by then keeps the next one waiting no longer. */
  private static final long TURN_NANOS = Duration.ofSeconds(1).toNanos();

  private final byte[] key;
  private final NavigableSet<Place> puts = new TreeSet<>(Place.OLDEST_FIRST);
  private final NavigableSet<Place> gets = new TreeSet<>(Place.OLDEST_FIRST);
  private final PollerGaps gaps;

  /** As of the last applied entry; empty while the key is free. */
  private OptionalLong version;

  private @Nullable Place turn;
  private long turnEndsNanos;
  private long usedNanos;

  /** With those that were called and have not left yet. */
  private int places;

  KeyLine(byte[] key, OptionalLong version, long now) {
    this.key = key;
    this.version = version;
    gaps = new PollerGaps(now);
    usedNanos = now;
  }

  byte[] key() {
    return key;
  }

  void add(Place place) {
    places++;
    switch (place.awaited()) {
      case Awaited.Turn _ -> puts.add(place);
      case Awaited.Change change when change.version().equals(version) -> gets.add(place);
      case Awaited.Change _ -> call(place);
    }
  }

  void remove(Place place, long now) {
    places--;
    puts.remove(place);
    gets.remove(place);
    if (turn != null && turn.arrival() == place.arrival()) {
      endTurn();
    }
    usedNanos = now;
  }

  void expectLastTry(long now) {
    gaps.expectLastTry(now);
  }

  /** The key was written, or has expired. */
  void setVersion(OptionalLong current, long now) {
    if (!current.equals(version)) {
      version = current;
      gets.forEach(KeyLine::call);
      gets.clear();
    }
    if (current.isPresent()) {
      gaps.keyTaken(now);
    }
  }

  /**
   * A write of the key is on its way into the log. The next put may follow a release at once, and
   * is then committed together with it. If the release fails after all, that put fails too.
   */
  void arrived(Command.Write write, long now) {
    if (write instanceof Command.Put && write.condition() instanceof Condition.Absent) {
      gaps.putArrived(now);
    } else if (write instanceof Command.Delete && isMet(write.condition()) && !gaps.isDue(now)) {
      callNextPut(now);
    }
  }

  private boolean isMet(Condition condition) {
    return version.isPresent()
        && (condition instanceof Condition.VersionIs(long wanted)
            ? wanted == version.getAsLong()
            : !(condition instanceof Condition.Absent));
  }

  /** Gives the next turn if it is due. */
  void advance(long now) {
    if (turn != null && now - turnEndsNanos >= 0) {
      endTurn();
    }
    if (version.isEmpty() && turn == null && !puts.isEmpty() && !gaps.keepsFree(now)) {
      callNextPut(now);
    }
  }

  private void callNextPut(long now) {
    if (turn == null && !puts.isEmpty()) {
      Place next = puts.removeFirst();
      turn = next;
      turnEndsNanos = now + TURN_NANOS;
      gaps.turnGiven();
      call(next);
    }
  }

  private void endTurn() {
    turn = null;
    gaps.turnEnded();
  }

  private static void call(Place place) {
    place.session().call(place.ticket());
  }

  /** Whether time alone may change something. */
  boolean needsChecks() {
    return turn != null || gaps.isOpen() || places == 0;
  }

  /** An empty line stays for a moment, because two clients that take turns leave it empty often. */
  boolean isUnused(long now) {
    return places == 0 && now - usedNanos > PollerGaps.GAP_NANOS;
  }
}
