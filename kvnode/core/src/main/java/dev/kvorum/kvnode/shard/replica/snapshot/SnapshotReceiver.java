package dev.kvorum.kvnode.shard.replica.snapshot;

import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Message.SnapshotChunk;
import dev.kvorum.kvnode.raft.Message.SnapshotId;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Knows how much of one snapshot has arrived. A chunk is only accepted if it continues the same
 * snapshot of the same sender (safety rule 14). Used on the replica thread.
 */
final class SnapshotReceiver {

  private final SnapshotId id;
  private final SnapshotMark mark;
  private final long sender;
  private final IncomingSnapshotFile file;
  private long received;

  /** The ends of the accepted chunks that are not written yet. */
  private final Deque<Long> unwritten = new ArrayDeque<>();

  SnapshotReceiver(SnapshotFiles files, SnapshotChunk first) {
    id = first.snapshot();
    mark = new SnapshotMark(id.position(), first.membership());
    sender = first.route().from();
    file = new IncomingSnapshotFile(files, id.position());
  }

  boolean isOf(SnapshotChunk chunk) {
    return chunk.snapshot().equals(id) && chunk.route().from() == sender;
  }

  SnapshotMark mark() {
    return mark;
  }

  LogPosition position() {
    return id.position();
  }

  IncomingSnapshotFile file() {
    return file;
  }

  long received() {
    return received;
  }

  /** Returns whether the chunk is the next one; then the caller has it written. */
  boolean accept(SnapshotChunk chunk) {
    if (chunk.offset() != received || chunk.bytes().length == 0) {
      return false;
    }
    received += chunk.bytes().length;
    unwritten.addLast(received);
    return true;
  }

  /** The oldest accepted chunk is written. */
  void written() {
    unwritten.removeFirst();
  }

  /** The offset to ask for. It follows the writes, so a slow disk slows the sender down. */
  long next() {
    return unwritten.isEmpty() ? received : unwritten.getFirst();
  }

  /** Whether {@link #next} is behind the chunks that have arrived. */
  boolean isBehind() {
    return unwritten.size() > 1;
  }
}
