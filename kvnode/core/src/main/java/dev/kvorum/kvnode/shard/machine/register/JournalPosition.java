package dev.kvorum.kvnode.shard.machine.register;

import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A place between two entries of a {@link KeyJournal}.
 *
 * @param count of the entries before it
 * @param checksum of these entries. An old copy of a disk counts the same numbers once more, for
 *     other writes, and must not continue at a position that the lost disk has given out.
 */
public record JournalPosition(long count, long checksum) {

  /** Of a replica without keys. */
  public static final JournalPosition EMPTY = new JournalPosition(0, 0);

  /** Of a replica whose keys up to an index of its log were written without a journal. */
  static JournalPosition afterUnknown(long appliedIndex) {
    return new JournalPosition(0, appliedIndex);
  }

  JournalPosition after(JournalEntry entry) {
    return new JournalPosition(count + 1, JournalEntry.mix(checksum + entry.fingerprint()));
  }

  public JournalPosition after(List<JournalEntry> entries) {
    JournalPosition position = this;
    for (JournalEntry entry : entries) {
      position = position.after(entry);
    }
    return position;
  }

  /** Adds it to a message. */
  public WireBuffer encode(WireBuffer out) {
    return out.u64(count).u64(checksum);
  }

  public static JournalPosition decode(ByteBuffer in) {
    return new JournalPosition(in.getLong(), in.getLong());
  }
}
