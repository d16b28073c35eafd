package dev.kvorum.kvnode.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Recovers the log at a start.
 *
 * <ol>
 *   <li>Every segment except the last was forced completely before its successor was begun. It must
 *       be valid up to exactly the offset in the successor's header, otherwise the log is damaged.
 *   <li>The last segment ends at the first byte that doesn't validate. If a mark after it or {@link
 *       WalBounds} proves that more was synced, the log is damaged. Otherwise it is the torn end of
 *       batches that were never acknowledged.
 *   <li>The last segment is copied into a new file, which replaces it after a force: its content
 *       may only have been in the page cache, and the torn bytes must never come back (safety rule
 *       8).
 *   <li>All records are replayed.
 * </ol>
 */
final class WalRecovery {

  private final Disk disk;
  private final SpareSegments spareSegments;
  private final ReplicaLogs replicaLogs = new ReplicaLogs();
  private final RecoveredMembers members = new RecoveredMembers();
  private final List<SegmentHeader> headers = new ArrayList<>();
  private long generation;

  WalRecovery(Disk disk, SpareSegments spareSegments) {
    this.disk = disk;
    this.spareSegments = spareSegments;
  }

  ReplicaLogs replicas() {
    return replicaLogs;
  }

  RecoveredMembers members() {
    return members;
  }

  Segments run(WalOptions options) throws IOException {
    findFiles();
    var segments = new Segments(disk, options, spareSegments, generation);
    if (headers.isEmpty()) {
      segments.beginFirst();
      return segments;
    }
    WalDamageNote.check(disk);
    for (int i = 0; i + 1 < headers.size(); i++) {
      segments.found(complete(headers.get(i), headers.get(i + 1)));
    }
    rewriteTail(segments);
    refuseIncomplete();
    return segments;
  }

  private void findFiles() throws IOException {
    for (String name : disk.list(Wal.DIRECTORY)) {
      String path = Wal.DIRECTORY + "/" + name;
      if (DataFiles.SPARES.includes(name)) {
        readHeader(path);
        spareSegments.found(path);
      } else if (DataFiles.SEGMENTS.includes(name)) {
        next(path, readHeader(path));
      }
    }
  }

  private void next(String path, Optional<SegmentHeader> found) throws IOException {
    SegmentHeader header =
        found.orElseThrow(() -> WalDamagedException.at(path, 0, "no valid segment header"));
    if (!path.equals(Segment.pathOf(header.sequence()))) {
      throw WalDamagedException.at(path, 0, "the header of segment " + header.sequence());
    }
    if (!headers.isEmpty() && header.sequence() != headers.getLast().sequence() + 1) {
      String gap = Segment.pathOf(headers.getLast().sequence() + 1);
      throw WalDamagedException.missing(gap + " is not there, though " + path + " is");
    }
    refuseCut(path, header);
    headers.add(header);
  }

  private Optional<SegmentHeader> readHeader(String path) throws IOException {
    try (DiskFile file = disk.open(path)) {
      ByteBuffer buffer = ByteBuffer.allocate(SegmentHeader.BYTES);
      file.read(buffer, 0);
      Optional<SegmentHeader> header = SegmentHeader.decode(path, buffer.flip());
      header.ifPresent(found -> generation = Math.max(generation, found.generation()));
      return header;
    }
  }

  /**
   * Refuses a truncated segment. Its full size was allocated and forced before it got its name, and
   * the missing part may have had acknowledged batches together with the marks that prove them.
   */
  private void refuseCut(String path, SegmentHeader header) throws IOException {
    try (DiskFile file = disk.open(path)) {
      if (file.size() < header.capacity()) {
        throw WalDamagedException.at(
            path,
            file.size(),
            "the file ends here, but was created with " + header.capacity() + " bytes");
      }
    }
  }

  private Segment complete(SegmentHeader header, SegmentHeader successor) throws IOException {
    long end = successor.previousEnd();
    String path = Segment.pathOf(header.sequence());
    var segment = new Segment(header, path, disk.open(path), end);
    long valid = replay(segment, end);
    if (valid < end) {
      throw WalDamagedException.endsEarly(path, valid, end);
    }
    return segment;
  }

  private void rewriteTail(Segments segments) throws IOException {
    SegmentHeader header = headers.getLast();
    String path = Segment.pathOf(header.sequence());
    try (DiskFile old = disk.open(path)) {
      long end = endOf(old, path, header);
      WalBounds.read(disk).ifPresent(bounds -> bounds.check(headers.getFirst(), header, end));
      long bytes = end - SegmentHeader.BYTES;
      var copy = new SegmentRewrite(old, path, header, end);
      segments.replace(header, bytes, copy::write);
      replay(segments.active(), end);
    }
  }

  private static long endOf(DiskFile file, String path, SegmentHeader header) throws IOException {
    var scan = new SegmentScan(file, path, header.generation(), file.size());
    while (scan.advance()) {}
    long end = scan.offset();
    long synced = new SyncMarkSearch(file, header.generation()).highestMark(end);
    if (synced > end) {
      throw WalDamagedException.endsEarly(path, end, synced);
    }
    return end;
  }

  private long replay(Segment segment, long end) throws IOException {
    var replay = new Replay(replicaLogs, members);
    var scan = new SegmentScan(segment.file(), segment.path(), segment.generation(), end);
    while (scan.advance()) {
      var recordLocation = new RecordLocation(segment, (int) scan.offset(), scan.bytes());
      replay.apply(scan.type(), scan.version(), scan.payload(), recordLocation);
    }
    return scan.offset();
  }

  /**
   * Refuses a log with missing records although all segments are valid: a missing base, or missing
   * entries between the base and the last one.
   */
  private void refuseIncomplete() {
    for (ReplicaLog log : replicaLogs.all()) {
      String name = "replica " + log.replica();
      if (log.base().isEmpty()) {
        throw WalDamagedException.missing(name + " has no base");
      }
      long next = log.baseIndex() + 1;
      for (EntryRun entryRun : log.runs()) {
        if (entryRun.first() != next) {
          throw WalDamagedException.missing(
              name + " has no entries from " + next + " to " + (entryRun.first() - 1));
        }
        next = entryRun.last() + 1;
      }
    }
  }
}
