package dev.kvorum.kvnode.raft;

/** The newest entries of a log, without a gap, in a ring buffer that grows. */
final class EntryWindow {

  private static final int SMALL = 64;

  private Entry[] ring = new Entry[SMALL];
  private long first;
  private long end;
  private long bytes;

  /** Clears the window and frees the memory of a burst; the next entry has this index. */
  void reset(long next) {
    ring = new Entry[SMALL];
    first = next;
    end = next;
    bytes = 0;
  }

  /** Index of the oldest entry, or of the next one if the window is empty. */
  long first() {
    return first;
  }

  long bytes() {
    return bytes;
  }

  Entry get(long index) {
    Invariant.check(index >= first && index < end, "the entry is in the window", index, end);
    return ring[slot(index)];
  }

  void add(Entry entry) {
    if (end - first == ring.length) {
      grow();
    }
    ring[slot(end++)] = entry;
    bytes += entry.sizeBytes();
  }

  void truncateFrom(long index) {
    if (index <= first) {
      reset(index);
      return;
    }
    while (end > index) {
      end--;
      bytes -= release(end);
    }
  }

  /** Evicts all entries up to an index. */
  void dropUpTo(long index) {
    if (index >= end) {
      reset(index + 1);
      return;
    }
    while (first <= index) {
      bytes -= release(first++);
    }
  }

  /** Evicts the oldest entries, up to an index, while the window is above a number of bytes. */
  void trim(long upTo, int bytesMax) {
    while (bytes > bytesMax && first <= upTo && first < end) {
      bytes -= release(first++);
    }
  }

  private int release(long index) {
    int slot = slot(index);
    int size = ring[slot].sizeBytes();
    ring[slot] = null;
    return size;
  }

  private int slot(long index) {
    return (int) (index & (ring.length - 1));
  }

  private void grow() {
    Entry[] larger = new Entry[ring.length * 2];
    for (long index = first; index < end; index++) {
      larger[(int) (index & (larger.length - 1))] = ring[slot(index)];
    }
    ring = larger;
  }
}
