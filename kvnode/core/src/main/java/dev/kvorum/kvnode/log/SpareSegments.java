package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.engine.StepSize;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Segment files that are allocated ahead, so that a batch never waits for allocation, the disk
 * can't get full during a batch, and fdatasync has no metadata to write. Only the writer uses it.
 */
final class SpareSegments {

  private static final StepSize STEP_BYTES =
      new StepSize("bytes added to a spare segment", 1 << 20, 2048);

  /**
   * Size of the first segment: small enough to be allocated and forced in milliseconds, large
   * enough that a spare is ready before it is full.
   */
  static final int SMALL_BYTES = 4 << 20;

  /** A full disk gets segments that are this many times smaller. */
  private static final int FULL_DISK_DIVISOR = 16;

  private final Disk disk;
  private final WalOptions options;
  private final DiskSpaceMonitor space;
  private final Deque<String> ready = new ArrayDeque<>();
  private Optional<Growing> growing = Optional.empty();
  private long lastNumber;
  private Allocation allocation = Allocation.POSSIBLE;
  private volatile Executor deletionSteps = Runnable::run;

  /** A spare whose space is not completely allocated yet. */
  private record Growing(String path, DiskFile file) {}

  /** Whether to allocate spares: after a failure not again in every cycle. */
  private enum Allocation {
    POSSIBLE,
    REFUSED
  }

  SpareSegments(Disk disk, WalOptions options, DiskSpaceMonitor space) {
    this.disk = disk;
    this.options = options;
    this.space = space;
  }

  /** Any thread. */
  void freeSpaceWith(Executor steps) {
    deletionSteps = steps;
  }

  /** Reuses a complete spare of an earlier run, or deletes an incomplete one. */
  void found(String path) throws IOException {
    lastNumber = Math.max(lastNumber, numberOf(path));
    try (DiskFile file = disk.open(path)) {
      if (file.size() == options.segmentBytes() && ready.size() < options.spareSegments()) {
        ready.add(path);
        return;
      }
    }
    disk.delete(path);
  }

  private static long numberOf(String path) {
    return Long.parseUnsignedLong(path, prefix().length(), path.length(), 16);
  }

  /**
   * Returns a file of at least {@code bytes}: a spare if there is one, otherwise allocates a file.
   */
  String take(long bytes) throws IOException {
    if (growing.isPresent()) {
      grow(growing.get(), options.segmentBytes());
    }
    allocation = Allocation.POSSIBLE;
    if (bytes <= options.segmentBytes() && !ready.isEmpty()) {
      return ready.removeFirst();
    }
    return allocated(
        Math.max(bytes, options.segmentBytes() / (affordsSegment() ? 1 : FULL_DISK_DIVISOR)));
  }

  /** Whether {@link #take} has a segment without allocating any space. */
  boolean hasReady() {
    return !ready.isEmpty() && growing.isEmpty();
  }

  /** Returns a file for the first segment of a log, small if there is no spare. */
  String takeSmall() throws IOException {
    return ready.isEmpty()
        ? allocated(Math.min(options.segmentBytes(), SMALL_BYTES))
        : ready.removeFirst();
  }

  /** Keeps the file of a dropped segment as spare, or deletes it; durable when this returns. */
  void recycle(Segment segment) throws IOException {
    segment.file().close();
    if (segment.capacity() == options.segmentBytes() && ready.size() < options.spareSegments()) {
      String path = nextPath();
      disk.rename(segment.path(), path);
      ready.add(path);
    } else if (space.space() == DiskSpace.OK) {
      disk.deleteInSteps(segment.path(), deletionSteps);
    } else {
      disk.delete(segment.path()); // writes wait for its space
    }
    disk.forceDirectory(Wal.DIRECTORY);
    allocation = Allocation.POSSIBLE;
  }

  /** Does one step of allocating a spare; returns whether there is more to do. */
  boolean prepare() throws IOException {
    if (growing.isPresent()) {
      grow(growing.get(), STEP_BYTES.get());
    } else if (wanted()) {
      if (affordsSegment()) {
        String path = nextPath();
        growing = Optional.of(new Growing(path, disk.create(path)));
      } else {
        allocation = Allocation.REFUSED;
      }
    }
    return growing.isPresent();
  }

  void close() throws IOException {
    if (growing.isPresent()) {
      growing.get().file().close();
      growing = Optional.empty();
    }
  }

  static String prefix() {
    return Wal.DIRECTORY + "/" + Wal.SPARE_PREFIX;
  }

  /** Otherwise one segment takes all the space that the reserve has released. */
  private boolean affordsSegment() throws IOException {
    return disk.usableBytes() >= 2L * options.segmentBytes();
  }

  private boolean wanted() {
    return ready.isEmpty() && options.spareSegments() > 0 && allocation == Allocation.POSSIBLE;
  }

  /**
   * Allocates more of a spare. On failure it deletes the spare, which loses nothing: the file is
   * allocated when it is needed.
   */
  private void grow(Growing spare, int bytes) throws IOException {
    try {
      long size = Math.min(options.segmentBytes(), spare.file().size() + bytes);
      spare.file().resize(size);
      if (size < options.segmentBytes()) {
        if (!options.sync().relaxed()) {
          spare.file().force(); // one force of a whole segment would hold up the appends for long
        }
        return;
      }
      spare.file().force();
      ready.add(spare.path());
    } catch (IOException e) {
      allocation = Allocation.REFUSED;
      disk.delete(spare.path());
      space.release();
    }
    close();
  }

  private String allocated(long bytes) throws IOException {
    String path = nextPath();
    try {
      allocate(path, bytes);
    } catch (IOException e) {
      space.release();
      allocate(path, bytes);
    }
    return path;
  }

  private void allocate(String path, long bytes) throws IOException {
    try (DiskFile file = disk.create(path)) {
      file.resize(bytes);
      file.force();
    } catch (IOException e) {
      boolean isFull = space.isLackOfSpace(e);
      disk.delete(path);
      throw isFull ? new NoRoomException(e) : e;
    }
  }

  private String nextPath() {
    lastNumber++;
    return "%s%016x".formatted(prefix(), lastNumber);
  }
}
