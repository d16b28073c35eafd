package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A snapshot that is sent straight from a view, by a leader without room for a file. Otherwise no
 * new node could relieve full ones. The view is read twice: for the size, and chunk by chunk.
 */
final class SnapshotStream implements SnapshotSource {
  private final SnapshotMark mark;
  private final View view;
  private SnapshotWriter writer;
  private long size;

  /** The last chunk, which may be asked for again, and the rest of its last block. */
  private byte[] window = {};

  private long windowOffset;

  SnapshotStream(SnapshotMark mark, View view) {
    this.mark = mark;
    this.view = view;
    writer = new SnapshotWriter(mark, view, this::add);
  }

  /** Called once, in the background, before anything is read. */
  void measure(Runnable betweenBlocks) {
    var counter = new SnapshotWriter(mark, view, (_, _) -> betweenBlocks.run());
    try {
      counter.writeUpTo(Long.MAX_VALUE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    size = counter.position();
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public byte[] read(long offset, int length) throws IOException {
    if (offset == 0 && windowOffset > 0) {
      writer = new SnapshotWriter(mark, view, this::add);
      window = new byte[0];
    } else if (offset < windowOffset) {
      return new byte[0]; // for a late reply; the peer answers with its true offset
    } else {
      window =
          Arrays.copyOfRange(
              window, (int) Math.min(window.length, offset - windowOffset), window.length);
    }
    windowOffset = offset;
    writer.writeUpTo(offset + length);
    return Arrays.copyOf(window, length);
  }

  @Override
  public void close() {
    view.close();
  }

  private void add(ByteBuffer block, long position) {
    block.position(Math.clamp(windowOffset - position, 0, block.limit()));
    int before = window.length;
    window = Arrays.copyOf(window, before + block.remaining());
    block.get(window, before, block.remaining());
  }
}
