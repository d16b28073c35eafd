package dev.kvorum.kvnode.shard.replica.snapshot;

import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.Message.SnapshotId;
import dev.kvorum.kvnode.shard.replica.snapshot.SnapshotStream.Chunk;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Decides which chunks of one snapshot go to its peer, and when. The peer takes them only in order,
 * and answers with the offset that it needs next; when it gets no further, the sender goes back
 * there. It keeps the chunks that the peer may still need, and no others.
 */
final class SnapshotSender implements AutoCloseable {

  private static final long RESEND_NANOS = 500_000_000;
  private static final long GIVE_UP_NANOS = 10_000_000_000L;

  /** More chunks are read while fewer than these wait to be sent. */
  private static final int READ_AHEAD_CHUNKS = 2;

  private final SnapshotId id;
  private final SnapshotWindow window;

  /** The chunks from {@link #offset} on: first those in flight, then those that wait. */
  private final Deque<Chunk> sent = new ArrayDeque<>();

  private final Deque<Chunk> unsent = new ArrayDeque<>();

  private long readBytes;
  private boolean hasReadAll;
  private boolean hasSentAll;

  /** The peer has everything before this offset. */
  private long offset;

  /** Whether the peer's last reply asks for the beginning. */
  private boolean isAskedForBeginning;

  /** When a chunk last left or arrived. */
  private long movedAt;

  private long heardAt;

  /** When the peer last had a part of the snapshot; at first when the first chunk was read. */
  private long takenAt;

  SnapshotSender(SnapshotId id, SnapshotWindow window) {
    this.id = id;
    this.window = window;
  }

  boolean wantsChunks() {
    return !hasReadAll && unsent.size() < READ_AHEAD_CHUNKS;
  }

  /** Takes the next chunks of the stream. */
  void add(List<Chunk> chunks, long nowNanos) {
    if (readBytes == 0) {
      heardAt = nowNanos;
      takenAt = nowNanos;
    }
    unsent.addAll(chunks);
    readBytes = chunks.getLast().end();
    hasReadAll = chunks.getLast().isLast();
  }

  long readBytes() {
    return readBytes;
  }

  boolean hasReadAll() {
    return hasReadAll;
  }

  /** Whether every part was sent. A peer may do without the rest: its log may have grown. */
  boolean hasSentAll() {
    return hasSentAll;
  }

  /**
   * The chunk to send now. While none can be read, the peer gets an empty one now and then, so that
   * it keeps what it has.
   */
  Optional<Chunk> next(long nowNanos) {
    boolean isStalled = nowNanos - movedAt > RESEND_NANOS;
    if (isStalled && !sent.isEmpty()) {
      goBack();
    }
    if (!unsent.isEmpty() && window.hasRoom()) {
      Chunk chunk = unsent.removeFirst();
      sent.addLast(chunk);
      hasSentAll |= chunk.isLast();
      movedAt = nowNanos;
      window.sent(chunk.end(), nowNanos);
      return Optional.of(chunk);
    }
    if (isStalled && offset > 0) {
      movedAt = nowNanos;
      return Optional.of(new Chunk(offset, new byte[0], false));
    }
    return Optional.empty();
  }

  private void goBack() {
    while (!sent.isEmpty()) {
      unsent.addFirst(sent.removeLast());
    }
    window.clear();
  }

  /**
   * Handles a reply, if it is about this snapshot. One that asks for an earlier or the same offset
   * makes nothing due. Otherwise each duplicated or late message starts another exchange of chunks
   * and replies, and their number grows until the snapshot ends.
   */
  void replied(Message.SnapshotReply reply, long roundTripNanos, long nowNanos) {
    if (!reply.snapshot().equals(id) || reply.next() < 0 || reply.next() > readBytes) {
      return;
    }
    heardAt = nowNanos;
    isAskedForBeginning = reply.next() == 0;
    if (!isAskedForBeginning) {
      takenAt = nowNanos;
    }
    if (reply.next() > offset) {
      offset = reply.next();
      movedAt = nowNanos;
      sent.removeIf(chunk -> chunk.end() <= offset);
      unsent.removeIf(chunk -> chunk.end() <= offset);
      window.arrived(offset, roundTripNanos, nowNanos);
    }
  }

  /**
   * Whether the peer has answered for a while that it has nothing: it takes nothing yet, or has
   * dropped what it had.
   */
  boolean isRefused() {
    return isAskedForBeginning && heardAt - takenAt > (offset == 0 ? 4 : 1) * RESEND_NANOS;
  }

  boolean isGivenUp(long nowNanos) {
    return readBytes > 0 && nowNanos - heardAt > GIVE_UP_NANOS;
  }

  /** Whether the peer has ever taken a chunk. */
  boolean hasBegun() {
    return offset > 0;
  }

  @Override
  public void close() {
    window.clear();
  }
}
