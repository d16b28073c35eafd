package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.raft.Invariant;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Collects the records of a batch for a segment in one direct buffer, which every batch reuses.
 * Copying small entries into it is cheaper than a gather write, and the channel would copy heap
 * arrays anyway.
 *
 * <p>A batch that is larger than the buffer is written in several pieces of whole records. That is
 * as safe as one write: before the force that follows all pieces, a crash may leave any part of
 * either. Otherwise the buffer would have to hold the tens of megabytes that a replica collects
 * during a force, more than the memory beside the heap.
 */
final class RecordBuffer {

  /**
   * Recovery takes a greater length for garbage, so that the bytes after a torn end can't make it
   * allocate too much memory.
   */
  static final int PAYLOAD_BYTES_MAX = 16 << 20;

  static final int MARK_BYTES = FrameCrc.FRAME_BYTES + Long.BYTES;
  static final int HARD_STATE_BYTES = FrameCrc.FRAME_BYTES + 3 * Long.BYTES;

  /** Follows the base of a replica that has a {@link Dependency}. Versions before 0.6.0 skip it. */
  private static final int DEPENDENCY_BYTES = 3 * Long.BYTES;

  private static final int BASE_FIXED_BYTES =
      FrameCrc.FRAME_BYTES + 1 + 5 * Long.BYTES + 2 * Integer.BYTES + Short.BYTES;

  private final FrameCrc crc = new FrameCrc();
  private final ByteBuffer[] gathered = new ByteBuffer[1];
  private ByteBuffer buffer;

  @SuppressWarnings("NullAway.Init") // begin sets it before the first record
  private Segment segment;

  private int frame;
  private int frameEnd;

  RecordBuffer(int bytes) {
    allocate(bytes);
  }

  static int bytesOf(LogBase logBase, Optional<Dependency> dependency) {
    return mostBytesOf(logBase) - (dependency.isPresent() ? 0 : DEPENDENCY_BYTES);
  }

  static int bytesOf(RangeTombstone range) {
    return bytesOfTombstones(range.spared().size()) + Long.BYTES;
  }

  /** The size of a base with a dependency. */
  static int mostBytesOf(LogBase logBase) {
    return BASE_FIXED_BYTES
        + Long.BYTES
            * (logBase.membership().voters().size() + logBase.membership().learners().size())
        + logBase.stateCode().getBytes(StandardCharsets.UTF_8).length
        + DEPENDENCY_BYTES;
  }

  static int bytesOfTombstones(int count) {
    return FrameCrc.FRAME_BYTES + Integer.BYTES + Long.BYTES * count;
  }

  /** Begins a batch at the end of the segment, which must have space for it. */
  void begin(Segment target) {
    segment = target;
    buffer.clear();
  }

  /** Writes the records that are not in the file yet. */
  void write() throws IOException {
    int bytes = buffer.position();
    buffer.flip();
    segment.write(gathered, bytes);
    buffer.clear();
  }

  RecordLocation mark(long forcedEnd) throws IOException {
    open(RecordType.MARK, MARK_BYTES);
    buffer.putLong(forcedEnd);
    return close();
  }

  RecordLocation base(
      long replica, LogBase logBase, EntriesAfterBase suffixPolicy, Optional<Dependency> dependency)
      throws IOException {
    open(RecordType.BASE, bytesOf(logBase, dependency));
    buffer.putLong(replica).put(suffixPolicy.code());
    buffer
        .putLong(logBase.shard())
        .putLong(logBase.position().index())
        .putLong(logBase.position().term());
    buffer.putLong(logBase.membership().epoch());
    ids(logBase.membership().voters());
    ids(logBase.membership().learners());
    byte[] state = logBase.stateCode().getBytes(StandardCharsets.UTF_8);
    buffer.putShort((short) state.length).put(state);
    dependency.ifPresent(
        on -> buffer.putLong(on.source()).putLong(on.sourceIndex()).putLong(on.ownIndex()));
    return close();
  }

  RecordLocation hardState(long replica, HardState state) throws IOException {
    open(RecordType.HARD_STATE, HARD_STATE_BYTES);
    buffer.putLong(replica).putLong(state.term()).putLong(state.votedFor());
    return close();
  }

  /**
   * @param type {@link RecordType#ENTRIES} or {@link RecordType#COPIED_ENTRIES}
   * @param entries the entries of one record: see {@link EntryChunks}
   */
  RecordLocation entries(RecordType type, long replica, List<Entry> entries) throws IOException {
    open(type, EntryChunks.bytes(entries));
    buffer.putLong(replica).putLong(entries.getFirst().index()).putInt(entries.size());
    for (Entry entry : entries) {
      buffer.putLong(entry.term()).put((byte) entry.kind().code());
      buffer.putInt(entry.data().length).put(entry.data());
    }
    return close();
  }

  RecordLocation tombstones(Collection<Long> replicas) throws IOException {
    open(RecordType.TOMBSTONES, bytesOfTombstones(replicas.size()));
    ids(replicas);
    return close();
  }

  RecordLocation rangeTombstone(RangeTombstone range) throws IOException {
    open(RecordType.RANGE_TOMBSTONE, bytesOf(range));
    buffer.putLong(range.end());
    ids(range.spared());
    return close();
  }

  /** Adds a record with this payload as it is in another segment. */
  RecordLocation copy(RecordType type, int version, ByteBuffer payload) throws IOException {
    open(type, version, FrameCrc.FRAME_BYTES + payload.remaining());
    buffer.put(payload);
    return close();
  }

  private void open(RecordType type, int bytes) throws IOException {
    open(type, RecordType.VERSION, bytes);
  }

  private void open(RecordType type, int version, int bytes) throws IOException {
    Invariant.check(
        bytes <= PAYLOAD_BYTES_MAX, "a record that recovery would take for garbage", bytes, 0);
    if (bytes > buffer.remaining()) {
      write();
    }
    if (bytes > buffer.capacity()) {
      allocate(bytes);
    }
    frame = buffer.position();
    frameEnd = frame + bytes;
    buffer.putInt(0).put(type.code()).put((byte) version).putInt(0);
  }

  private RecordLocation close() {
    Invariant.check(
        buffer.position() == frameEnd,
        "a record has the announced length",
        buffer.position(),
        frameEnd);
    int bytes = frameEnd - frame;
    buffer.putInt(frame, bytes - FrameCrc.FRAME_BYTES);
    long offset = segment.end() + frame;
    buffer.putInt(frame + FrameCrc.CRC_OFFSET, crc.of(segment.generation(), offset, buffer, frame));
    return new RecordLocation(segment, Math.toIntExact(offset), bytes);
  }

  private void ids(Collection<Long> ids) {
    buffer.putInt(ids.size());
    for (long id : ids) {
      buffer.putLong(id);
    }
  }

  private void allocate(int bytes) {
    Invariant.check(bytes > 0, "a batch has a size that an int holds");
    buffer = ByteBuffer.allocateDirect(bytes).order(ByteOrder.LITTLE_ENDIAN);
    gathered[0] = buffer;
  }
}
