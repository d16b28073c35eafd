package dev.kvorum.kvnode.shard.replica.line;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The places of one node in the lines of a shard. All of them share one open request, so thousands
 * of waiters don't use up the requests that a node may have open at another.
 */
final class LineSession {

  /** A node that hasn't listened for so long is dead or cut off, and loses its places. */
  private static final long SILENCE_NANOS_MAX = Duration.ofMillis(1_500).toNanos();

  /** So many tickets fit into a reply that is never dropped. */
  private static final int CALLS_MAX = 120;

  private final long id;
  private final Map<Long, Place> places = new LinkedHashMap<>();

  /** The tickets that were called, until the node says that it has heard them. */
  private final Set<Long> calls = new LinkedHashSet<>();

  private @Nullable Consumer<LineReply> listener;

  /** When the node has last begun or ended a request. */
  private long activeNanos;

  LineSession(long id) {
    this.id = id;
  }

  long id() {
    return id;
  }

  List<Place> places() {
    return List.copyOf(places.values());
  }

  void add(Place place, long now) {
    places.put(place.ticket(), place);
    if (listener == null) {
      activeNanos = now;
    }
  }

  /** Returns the place, if the ticket had one. */
  Optional<Place> remove(long ticket) {
    calls.remove(ticket);
    return Optional.ofNullable(places.remove(ticket));
  }

  boolean awaitsChange(long ticket) {
    Place place = places.get(ticket);
    return place != null && place.awaited() instanceof Awaited.Change;
  }

  void call(long ticket) {
    calls.add(ticket);
  }

  /** Takes back a call that goes into another answer. Returns whether there was one. */
  boolean takeCall(long ticket) {
    return calls.remove(ticket);
  }

  void listen(List<Long> heard, Consumer<LineReply> reply, long now) {
    answer(LineReply.DONE);
    heard.forEach(calls::remove);
    listener = reply;
    activeNanos = now;
  }

  /** Answers the listener if there are calls, or if its time is over. */
  void answerIfDue(long now) {
    if (listener != null
        && (!calls.isEmpty() || now - activeNanos >= LineRequest.Listen.NANOS_MAX)) {
      activeNanos = now;
      answer(new LineReply.Called(calls.stream().limit(CALLS_MAX).toList()));
    }
  }

  boolean isSilent(long now) {
    return listener == null && now - activeNanos > SILENCE_NANOS_MAX;
  }

  /** Tells the listener that the places are lost, so that their waiters join again. */
  void end() {
    answer(LineReply.LOST);
  }

  private void answer(LineReply reply) {
    Consumer<LineReply> waiting = listener;
    listener = null;
    if (waiting != null) {
      waiting.accept(reply);
    }
  }
}
