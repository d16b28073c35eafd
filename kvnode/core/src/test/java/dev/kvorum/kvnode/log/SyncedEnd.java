package dev.kvorum.kvnode.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Tells the simulation how much of a segment is synced according to the log's own marks. */
public final class SyncedEnd {

  /** Offset of the first record of a segment. */
  public static final int BEGIN = SegmentHeader.BYTES;

  private SyncedEnd() {}

  /** The offset up to which a segment was synced according to its marks; 0 if it has none. */
  public static long of(Disk disk, String path) throws IOException {
    try (DiskFile file = disk.open(path)) {
      ByteBuffer bytes = ByteBuffer.allocate(SegmentHeader.BYTES);
      file.read(bytes, 0);
      Optional<SegmentHeader> header = SegmentHeader.decode(path, bytes.flip());
      return header.isEmpty()
          ? 0
          : new SyncMarkSearch(file, header.get().generation()).highestMark(BEGIN);
    }
  }
}
