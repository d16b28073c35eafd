package dev.kvorum.kvnode.shard.replica.snapshot;

import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongPredicate;

/**
 * Cuts the snapshot of a view into chunks, from its beginning to its end. Used in the background,
 * by one thread at a time.
 */
final class SnapshotStream implements AutoCloseable {

  /** A part of the snapshot. */
  record Chunk(long offset, byte[] bytes, boolean isLast) {
    long end() {
      return offset + bytes.length;
    }
  }

  private static final StepSize MEASURED_BYTES =
      new StepSize("bytes of a snapshot measured together", 1 << 20, 256);

  private final SnapshotMark mark;
  private final View view;
  private final int chunkBytes;
  private final SnapshotWriter writer;

  /** What the writer has written beyond {@link #offset}. Only the last buffer has room. */
  private final Deque<ByteBuffer> written = new ArrayDeque<>();

  private long offset;
  private boolean isClosed;

  /**
   * @param view closed with the stream, or after its last chunk
   */
  SnapshotStream(SnapshotMark mark, View view, int chunkBytes) {
    this.mark = mark;
    this.view = view;
    this.chunkBytes = chunkBytes;
    writer = new SnapshotWriter(mark, view, (block, _) -> add(block));
  }

  /**
   * Reads the whole view, and returns the size of the snapshot; empty if it was ended before.
   *
   * @param goesOn gets the bytes of each step
   */
  OptionalLong measure(LongPredicate goesOn) {
    var counter = new SnapshotWriter(mark, view, (_, _) -> {});
    long before;
    do {
      before = counter.position();
      writeUpTo(counter, before + MEASURED_BYTES.get());
      if (counter.position() == before) {
        return OptionalLong.of(before);
      }
    } while (goesOn.test(counter.position() - before));
    return OptionalLong.empty();
  }

  /** The next chunks; fewer only at the end. */
  @SuppressWarnings("ByteBufferBackingArray") // add allocates these buffers
  List<Chunk> next(int count) {
    // With one byte more, the last of these chunks is known to be the last of all or not.
    writeUpTo(writer, offset + (long) count * chunkBytes + 1);
    List<Chunk> chunks = new ArrayList<>();
    while (chunks.size() < count && !written.isEmpty()) {
      ByteBuffer next = written.removeFirst();
      byte[] bytes =
          next.hasRemaining() ? Arrays.copyOf(next.array(), next.position()) : next.array();
      chunks.add(new Chunk(offset, bytes, written.isEmpty()));
      offset += bytes.length;
    }
    if (written.isEmpty()) {
      close(); // the peer may take long to check the snapshot, and the view keeps old data
    }
    return chunks;
  }

  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      view.close();
    }
  }

  private void add(ByteBuffer block) {
    while (block.hasRemaining()) {
      if (written.isEmpty() || !written.getLast().hasRemaining()) {
        written.addLast(ByteBuffer.allocate(chunkBytes));
      }
      ByteBuffer chunk = written.getLast();
      int length = Math.min(chunk.remaining(), block.remaining());
      chunk.put(block.slice(block.position(), length));
      block.position(block.position() + length);
    }
  }

  private static void writeUpTo(SnapshotWriter writer, long end) {
    try {
      writer.writeUpTo(end);
    } catch (IOException e) {
      throw new UncheckedIOException("nothing is written to a file", e);
    }
  }
}
