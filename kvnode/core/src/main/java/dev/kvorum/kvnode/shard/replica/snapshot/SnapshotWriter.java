package dev.kvorum.kvnode.shard.replica.snapshot;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.log.DiskFile;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import dev.kvorum.kvnode.raft.Invariant;
import dev.kvorum.kvnode.raft.MembershipCodec;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Writes the keys that a shard owns from a view of its engine, as a stream of pairs that any engine
 * can be restored from. Without a shard's state, as in meta, it writes all keys.
 *
 * <p>Little-endian blocks: u32 length, u32 CRC32C of length and content, content. The first block
 * is the header: u32 magic, u8 version, u64 index, u64 term, the membership. Then blocks of pairs:
 * u32 length and key, u32 length and value. An empty block ends the stream; its checksum tells it
 * from zeros.
 */
public final class SnapshotWriter {

  static final int MAGIC = 0x504e534b; // "KSNP"
  static final byte VERSION = 1;
  static final int BLOCK_HEADER_BYTES = 2 * Integer.BYTES;
  private static final StepSize BLOCK_BYTES =
      new StepSize("bytes of a block of a snapshot", 128 << 10, 256);
  private static final StepSize FORCE_BYTES =
      new StepSize("bytes of a snapshot between forces", 4 << 20, 256);

  /**
   * The largest block. A reader can tell a damaged length from one for which it has to allocate
   * memory.
   */
  static final int BLOCK_BYTES_MAX = 32 << 20;

  /** Takes the blocks of a snapshot in order; a buffer is valid only during the call. */
  @FunctionalInterface
  interface Sink {
    void write(ByteBuffer block, long position) throws IOException;
  }

  private final SnapshotMark mark;
  private final View view;
  private final Sink sink;
  private ByteBuffer block = newBlock(BLOCK_BYTES.get());
  private long position;
  private KeyRange rest = KeyRange.ALL;
  private boolean hasEnded;

  SnapshotWriter(SnapshotMark mark, View view, Sink sink) {
    this.mark = mark;
    this.view = view;
    this.sink = sink;
  }

  /** Writes and forces the whole stream. */
  public static void write(DiskFile file, SnapshotMark mark, View view, CancellationCheck between)
      throws IOException {
    Sink sink =
        (block, position) -> {
          between.throwIfCancelled();
          writeAndForceInSteps(file, block, position);
        };
    new SnapshotWriter(mark, view, sink).writeUpTo(Long.MAX_VALUE);
    file.force();
  }

  /**
   * Appends to a file, and forces it now and then. One force of a whole large file would hold up
   * those of the log for seconds.
   */
  static void writeAndForceInSteps(DiskFile file, ByteBuffer bytes, long position)
      throws IOException {
    long end = position + bytes.remaining();
    file.write(new ByteBuffer[] {bytes}, position);
    if (end / FORCE_BYTES.get() > position / FORCE_BYTES.get()) {
      file.force();
    }
  }

  /** The number of bytes written. */
  long position() {
    return position;
  }

  /** Goes on until so many bytes are written, or the whole stream. */
  void writeUpTo(long end) throws IOException {
    if (position == 0) {
      header();
    }
    if (hasEnded || position >= end) {
      return;
    }
    Optional<HashRange> range =
        view.get(EngineKeys.SHARD).map(state -> ShardState.decode(state).range());
    try (Cursor pairs = view.scan(rest, Direction.FORWARD)) {
      while (pairs.hasNext()) {
        KeyValue pair = pairs.next();
        if (position >= end) {
          rest = new KeyRange(pair.key(), rest.end());
          return;
        }
        if (range.isEmpty() || RowKind.belongsTo(range.get(), pair.key())) {
          pair(pair);
        }
      }
    }
    if (hasPairs()) { // otherwise two empty blocks: the reader finds bytes after the end
      endBlock();
    }
    endBlock(); // the empty one
    hasEnded = true;
  }

  private void header() throws IOException {
    block
        .putInt(MAGIC)
        .put(VERSION)
        .putLong(mark.position().index())
        .putLong(mark.position().term());
    block.put(MembershipCodec.encode(mark.membership()));
    endBlock();
  }

  private void pair(KeyValue pair) throws IOException {
    int size = 2 * Integer.BYTES + pair.key().length + pair.value().length;
    Invariant.check(size <= BLOCK_BYTES_MAX, "a pair fits a block", size, BLOCK_BYTES_MAX);
    if (block.remaining() < size && hasPairs()) {
      endBlock();
    }
    if (block.remaining() < size) {
      block = newBlock(BLOCK_HEADER_BYTES + size);
    }
    block.putInt(pair.key().length).put(pair.key()).putInt(pair.value().length).put(pair.value());
  }

  private boolean hasPairs() {
    return block.position() > BLOCK_HEADER_BYTES;
  }

  private void endBlock() throws IOException {
    int length = block.position() - BLOCK_HEADER_BYTES;
    block.putInt(0, length);
    block.putInt(
        Integer.BYTES, crc(block.slice(0, Integer.BYTES), block.slice(BLOCK_HEADER_BYTES, length)));
    block.flip();
    int written = block.remaining();
    sink.write(block, position);
    position += written;
    block.clear().position(BLOCK_HEADER_BYTES);
  }

  static int crc(ByteBuffer length, ByteBuffer content) {
    CRC32C crc = new CRC32C();
    crc.update(length);
    crc.update(content);
    return (int) crc.getValue();
  }

  private static ByteBuffer newBlock(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN).position(BLOCK_HEADER_BYTES);
  }
}
