package dev.kvorum.kvnode.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The segments of the log, oldest first: begins new ones and drops old ones. Only the oldest
 * segment is dropped, and durably before the next one is, so a gap in the sequence is always
 * damage. Only the writer uses it.
 */
final class Segments {
  /** A start reads so many bytes of small records in a fraction of a second. */
  private static final long OBSOLETE_BYTES_MAX = 4 << 20;

  private final Disk disk;
  private final WalOptions options;
  private final SpareSegments spareSegments;
  private final Deque<Segment> segments = new ArrayDeque<>();
  private final AtomicLong fileBytes = new AtomicLong();
  private final WalBounds bounds;
  private long generation;

  /**
   * Writes the first content of a new segment before it gets its name; returns the offset at which
   * the records end.
   */
  interface Content {
    long write(Segment into) throws IOException;
  }

  /**
   * @param generation the highest generation of any file
   */
  Segments(Disk disk, WalOptions options, SpareSegments spareSegments, long generation) {
    this.disk = disk;
    this.options = options;
    this.spareSegments = spareSegments;
    this.generation = generation;
    bounds = new WalBounds(disk);
  }

  boolean isEmpty() {
    return segments.isEmpty();
  }

  Segment active() {
    return segments.getLast();
  }

  Segment oldest() {
    return segments.getFirst();
  }

  /** Adds a segment that recovery has found complete. */
  void found(Segment segment) {
    segments.add(segment);
    fileBytes.addAndGet(segment.capacity());
  }

  /**
   * Begins a new log. Its first segment is small, because the start waits until its space is
   * allocated.
   */
  void beginFirst() throws IOException {
    disk.create(WalBounds.PATH).close(); // a wiped log may have left them
    WalDamageNote.delete(disk);
    begin(1, 0, spareSegments.takeSmall(), Segment::end);
  }

  /** Lets the active segment have space for {@code bytes}; false if the disk has no room. */
  boolean makeRoom(int bytes) throws IOException {
    try {
      if (bytes > active().remaining()) {
        roll(bytes);
      }
      return true;
    } catch (NoRoomException e) {
      return false;
    }
  }

  /** The size of the segments' files, without the spares. Any thread. */
  long fileBytes() {
    return fileBytes.get();
  }

  /**
   * Ends the only segment early if seven eighths of it are obsolete, so that it can be dropped. A
   * quiet node takes years to fill a segment, and each start would read and copy all its records.
   */
  boolean rollIfObsolete() throws IOException {
    Segment last = active();
    boolean rolls =
        last == oldest()
            && last.end() - last.liveBytes() > OBSOLETE_BYTES_MAX
            && last.liveBytes() < last.end() / 8
            && spareSegments.hasReady();
    if (rolls) {
      roll(0);
    }
    return rolls;
  }

  /** Ends the active segment and begins one with space for {@code bytes}. */
  private void roll(int bytes) throws IOException {
    Segment full = active();
    if (full.dirty()) {
      full.force();
    }
    begin(
        full.sequence() + 1,
        full.end(),
        spareSegments.take(SegmentHeader.BYTES + bytes),
        Segment::end);
  }

  /** Replaces a segment by a new file with the same number and the valid part of its content. */
  void replace(SegmentHeader old, long bytes, Content content) throws IOException {
    begin(
        old.sequence(),
        old.previousEnd(),
        spareSegments.take(SegmentHeader.BYTES + bytes),
        content);
  }

  /**
   * Begins the segment with a sequence number and replaces the file of that name, if there is one.
   *
   * <ol>
   *   <li>The header is forced before records follow it, so that the next start knows every
   *       generation that was ever used and uses a new one.
   *   <li>The content is forced before the file gets its final name.
   *   <li>The name is forced before anything refers to the segment.
   * </ol>
   */
  private void begin(long sequence, long previousEnd, String spare, Content content)
      throws IOException {
    generation++;
    String path = Segment.pathOf(sequence);
    SegmentHeader header;
    long end;
    try (DiskFile file = disk.open(spare)) {
      header = new SegmentHeader(sequence, generation, previousEnd, file.size());
      file.write(new ByteBuffer[] {header.encode()}, 0);
      file.force();
      end = content.write(new Segment(header, spare, file, SegmentHeader.BYTES));
    }
    disk.rename(spare, path);
    disk.forceDirectory(Wal.DIRECTORY);
    found(new Segment(header, path, disk.open(path), end));
    forceBounds();
  }

  /** Doesn't force them. */
  void writeBounds() throws IOException {
    Segment last = active();
    bounds.write(
        new WalBounds.Bounds(
            oldest().sequence(), last.sequence(), last.generation(), last.forcedEnd()));
  }

  void forceBounds() throws IOException {
    writeBounds();
    bounds.force();
  }

  /** Drops the oldest segment if it has no live records and no readers; returns whether it did. */
  boolean reclaim() throws IOException {
    Segment oldest = oldest();
    if (oldest == active() || oldest.liveBytes() > 0 || oldest.pinned()) {
      return false;
    }
    if (active().dirty()) {
      // The records that made the old ones obsolete may not be durable yet.
      active().force();
    }
    segments.removeFirst();
    forceBounds();
    fileBytes.addAndGet(-oldest.capacity());
    spareSegments.recycle(oldest);
    return true;
  }

  /**
   * Whether to copy the live records of the oldest segment forward: if only few are left in it, or
   * if more than half of the log is garbage, which can only be freed from the oldest segment on.
   */
  boolean worthCleaning() {
    Segment oldest = oldest();
    if (oldest == active() || oldest.liveBytes() == 0) {
      return false;
    }
    if (oldest.liveBytes() <= oldest.capacity() / 4) {
      return true;
    }
    long used = 0;
    long live = 0;
    for (Segment segment : segments) {
      used += segment == active() ? segment.end() : segment.capacity();
      live += segment.liveBytes();
    }
    return used > 2 * live + 2L * options.segmentBytes();
  }

  /** Any thread. */
  void freeSpaceWith(Executor steps) {
    spareSegments.freeSpaceWith(steps);
  }

  boolean prepare() throws IOException {
    return spareSegments.prepare();
  }

  void close() throws IOException {
    spareSegments.close();
    bounds.close();
    for (Segment segment : segments) {
      segment.file().close();
    }
  }
}
