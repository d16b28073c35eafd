package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.raft.Invariant;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One file of the log. The writer owns it. Other threads must pin it to read from it.
 *
 * <p>Only the writer may use its end and its number of live bytes.
 */
final class Segment {

  private final SegmentHeader header;
  private final String path;
  private final DiskFile file;
  private final long capacity;
  private final AtomicInteger pins = new AtomicInteger();

  private long end;

  /** Invariant: forcedEnd <= end. */
  private long forcedEnd;

  /**
   * Bytes of the records that replay still needs. At 0 the segment can be dropped, if it is the
   * oldest.
   */
  private long liveBytes;

  /**
   * @param end offset of the next record; everything before is forced
   */
  Segment(SegmentHeader header, String path, DiskFile file, long end) throws IOException {
    this.header = header;
    this.path = path;
    this.file = file;
    this.capacity = file.size();
    this.end = end;
    this.forcedEnd = end;
  }

  static String pathOf(long sequence) {
    return "%s/%016x%s".formatted(Wal.DIRECTORY, sequence, Wal.SEGMENT_SUFFIX);
  }

  long sequence() {
    return header.sequence();
  }

  long generation() {
    return header.generation();
  }

  String path() {
    return path;
  }

  DiskFile file() {
    return file;
  }

  long capacity() {
    return capacity;
  }

  long end() {
    return end;
  }

  long forcedEnd() {
    return forcedEnd;
  }

  long liveBytes() {
    return liveBytes;
  }

  long remaining() {
    return capacity - end;
  }

  boolean dirty() {
    return forcedEnd < end;
  }

  void addLive(long bytes) {
    liveBytes += bytes;
  }

  /** Appends buffers with {@code bytes} in total. */
  void write(ByteBuffer[] buffers, int bytes) throws IOException {
    Invariant.check(end + bytes <= capacity, "a segment has room for a batch", end, capacity);
    file.write(buffers, end);
    end += bytes;
  }

  void force() throws IOException {
    file.force();
    forcedEnd = end;
  }

  /**
   * Keeps the segment from being dropped. The caller holds the lock of a replica that has live
   * records in it.
   */
  void pin() {
    pins.incrementAndGet();
  }

  void unpin() {
    pins.decrementAndGet();
  }

  /**
   * Whether readers use the segment. Once it has no live records, no new reader pins it, and false
   * is final.
   */
  boolean pinned() {
    return pins.get() > 0;
  }
}
