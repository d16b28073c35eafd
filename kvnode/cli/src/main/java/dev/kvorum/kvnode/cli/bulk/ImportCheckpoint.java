package dev.kvorum.kvnode.cli.bulk;

import java.util.PriorityQueue;

/**
 * Knows the first line that is neither written nor rejected, where an import that ended early goes
 * on. Connections are at different places of the file, so lines behind that one may be written.
 */
final class ImportCheckpoint {

  /**
   * The first open line of each batch that isn't done with, and of each that is collected. Many
   * rows of JSON may share a line, so a line may be here many times.
   */
  private final PriorityQueue<Long> open = new PriorityQueue<>();

  private long unread;

  /**
   * @param first the first line that is to be written
   */
  ImportCheckpoint(long first) {
    unread = first;
  }

  /** A line was read that begins a batch. */
  synchronized void begin(long line) {
    open.add(line);
  }

  /** All lines before this one were read. */
  synchronized void readTo(long line) {
    unread = Math.max(unread, line);
  }

  /**
   * Lines of a batch are done with.
   *
   * @param from the first one that was open until now
   * @param to the first one that is open now; the size of the batch at its end
   */
  synchronized void advance(ImportBatch batch, int from, int to) {
    open.remove(batch.number(from));
    if (to < batch.size()) {
      open.add(batch.number(to));
    }
  }

  synchronized long first() {
    return open.isEmpty() ? unread : open.element();
  }
}
