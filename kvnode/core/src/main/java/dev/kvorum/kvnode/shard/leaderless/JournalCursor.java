package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.shard.machine.register.JournalEntry;
import dev.kvorum.kvnode.shard.machine.register.JournalPosition;
import java.util.List;

/**
 * How far a replica here has read the journal of another one. Without a gap it has all that the
 * other had at the position (rule L14). With one it has the entries from the gap to the position,
 * so that it needs just one sweep, however many writes come meanwhile. Thread-safe.
 */
final class JournalCursor {

  private volatile JournalPosition position;
  private volatile boolean hasGap;

  JournalCursor(JournalPosition position) {
    this.position = position;
  }

  /** A new cursor, so that a sweep that has begun before doesn't close its gap. */
  static JournalCursor afterGap(JournalPosition end) {
    var cursor = new JournalCursor(end);
    cursor.hasGap = true;
    return cursor;
  }

  JournalPosition position() {
    return position;
  }

  /** The replica has the next entries on its disk. Only one thread calls this. */
  void advance(List<JournalEntry> entries) {
    position = position().after(entries);
  }

  boolean hasGap() {
    return hasGap;
  }

  /** A sweep that began after this cursor was made has compared all keys with the other replica. */
  void closeGap() {
    hasGap = false;
  }
}
