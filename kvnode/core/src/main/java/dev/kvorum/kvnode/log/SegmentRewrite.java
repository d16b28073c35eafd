package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.raft.Invariant;
import java.io.IOException;

/**
 * Copies the valid records of a segment, at the same offsets, into a file with a new generation.
 */
final class SegmentRewrite {

  private static final StepSize BUFFER_BYTES =
      new StepSize("bytes rewritten together", 256 << 10, 256);

  private final DiskFile from;
  private final String path;
  private final SegmentHeader header;
  private final long end;

  SegmentRewrite(DiskFile from, String path, SegmentHeader header, long end) {
    this.from = from;
    this.path = path;
    this.header = header;
    this.end = end;
  }

  long write(Segment into) throws IOException {
    var scan = new SegmentScan(from, path, header.generation(), end);
    var buffer = new RecordBuffer((int) Math.min(BUFFER_BYTES.get(), end));
    buffer.begin(into);
    while (scan.advance()) {
      buffer.copy(scan.type(), scan.version(), scan.payload());
    }
    buffer.write();
    into.force();
    Invariant.check(into.end() == end, "all of the tail is rewritten", into.end(), end);
    return end;
  }
}
