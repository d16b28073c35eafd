package dev.kvorum.kvnode.shard.replica.event;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The last events of a node, for the overview. Thread-safe. */
public final class RecentEvents {

  public static final int EVENTS_MAX = 1000;

  /** A longer text is cut, so that all events together stay small. */
  private static final int FIELDS_CHARS_MAX = 256;

  /**
   * @param number from 1, in each start of the node
   * @param kind as {@code leader-elected}
   * @param fields as in the log: {@code shard=3 term=7}
   */
  public record Event(long number, long atNanos, String kind, String fields) {}

  private final Deque<Event> events = new ArrayDeque<>();
  private long count;

  public synchronized void add(long atNanos, String kind, String fields) {
    if (events.size() == EVENTS_MAX) {
      events.removeFirst();
    }
    String kept = fields.substring(0, Math.min(fields.length(), FIELDS_CHARS_MAX)).strip();
    events.addLast(new Event(++count, atNanos, kind, kept));
  }

  /** The events with a higher number, oldest first. */
  public synchronized List<Event> after(long number) {
    return events.reversed().stream()
        .takeWhile(event -> event.number() > number)
        .toList()
        .reversed();
  }
}
