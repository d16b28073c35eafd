package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.raft.Entry;
import java.util.List;

/**
 * Divides entries into records of limited size, because reading one entry reads and verifies its
 * whole record.
 */
final class EntryChunks {

  /** Maximum size of a record, unless it is a single larger entry. */
  static final StepSize RECORD_BYTES_MAX =
      new StepSize("bytes of a record of entries", 128 << 10, 64);

  static final int ENTRY_BYTES = Long.BYTES + 1 + Integer.BYTES;

  private static final int RECORD_BYTES = FrameCrc.FRAME_BYTES + 2 * Long.BYTES + Integer.BYTES;

  private EntryChunks() {}

  /** The position in the list, exclusive, at which the record that begins at {@code from} ends. */
  static int end(List<Entry> entries, int from) {
    int to = from + 1;
    int bytesMax = RECORD_BYTES_MAX.get();
    long bytes = (long) RECORD_BYTES + bytesOf(entries.get(from));
    while (to < entries.size()) {
      bytes += bytesOf(entries.get(to));
      if (bytes > bytesMax) {
        break;
      }
      to++;
    }
    return to;
  }

  /** The size of all records for these entries. */
  static int bytes(List<Entry> entries) {
    long bytes = 0;
    for (int from = 0; from < entries.size(); ) {
      int to = end(entries, from);
      bytes += RECORD_BYTES;
      for (Entry entry : entries.subList(from, to)) {
        bytes += bytesOf(entry);
      }
      from = to;
    }
    return Math.toIntExact(bytes);
  }

  private static int bytesOf(Entry entry) {
    return ENTRY_BYTES + entry.data().length;
  }
}
