package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.Message.SnapshotId;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Sends one snapshot to one peer, in chunks. The peer takes them only in order, and answers each
 * with the offset that it needs next; when it gets no further, the sender goes back there. To leave
 * most of both nodes and of the network to requests, a nearby peer gets one chunk at a time with
 * pauses between, and a distant one as many as the {@link SnapshotWindow} allows.
 */
final class SnapshotSender implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(SnapshotSender.class.getName());
  private static final long RESEND_NANOS = 500_000_000;
  private static final long GIVE_UP_NANOS = 10_000_000_000L;

  /**
   * How long the snapshot is kept for a peer that has no room for it and keeps asking for the first
   * chunk: writing the next snapshot costs more than these requests.
   */
  private static final long WITHOUT_ROOM_NANOS = 600_000_000_000L;

  /** The number of chunks sent without a pause, each after the reply to the last one. */
  private static final int CHUNKS_OF_SLICE = 4;

  /**
   * The pause as a multiple of the time spent on sending: the other node needs as much time again
   * to restore what was sent.
   */
  private static final int PARTS_OF_REST = 7;

  /**
   * Of a longer round trip the rest is distance, which costs the nodes nothing and needs no pause.
   */
  private static final long NEARBY_NANOS = 1_000_000;

  private final SnapshotSource source;
  private final SnapshotId id;
  private final SnapshotMark mark;
  private final int chunkBytes;
  private final long total;
  private final long begunAt;
  private final SnapshotWindow window;

  /** The peer has everything before this offset. */
  private long offset;

  private long nextToSend;
  private boolean hasSentAll;

  /** Whether the file can't be read, or the peer has had all of it and found it damaged. */
  private boolean isUnusable;

  /**
   * The offset that the peer last asked for. It is behind {@link #offset} after the peer has
   * restarted, or in a late reply.
   */
  private long askedFor;

  private final Throttle throttle;
  private int chunksOfSlice;
  private long sliceBegunAt;

  /** When a chunk last left or arrived. */
  private long movedAt;

  private long heardAt;

  /** When the peer last had a part of the snapshot; at first the time of the start. */
  private long takenAt;

  SnapshotSender(
      SnapshotSource source,
      SnapshotId id,
      SnapshotMark mark,
      int chunkBytes,
      SnapshotWindow window,
      long nowNanos)
      throws IOException {
    this.source = source;
    this.id = id;
    this.mark = mark;
    this.chunkBytes = chunkBytes;
    this.window = window;
    total = source.size();
    begunAt = nowNanos;
    heardAt = nowNanos;
    takenAt = nowNanos;
    throttle = new Throttle(PARTS_OF_REST, nowNanos);
  }

  LogPosition position() {
    return mark.position();
  }

  /** Size of the whole snapshot. */
  long bytes() {
    return total;
  }

  long begunAt() {
    return begunAt;
  }

  /** Whether every part was sent. A peer may do without the rest: its log may have grown. */
  boolean hasSentAll() {
    return hasSentAll;
  }

  /** Whether a replica whose log matches up to an index needs no part of the snapshot. */
  boolean isCoveredBy(long match) {
    return match >= mark.position().index();
  }

  /** The next chunk for the peer. */
  Message.SnapshotChunk chunk(Message.Route route, long term, long nowNanos) {
    movedAt = nowNanos;
    if (chunksOfSlice == 0) {
      sliceBegunAt = nowNanos;
    }
    long from = nextToSend;
    nextToSend = Math.min(from + chunkBytes, total);
    hasSentAll |= nextToSend == total;
    window.sent(nextToSend, nowNanos);
    byte[] bytes;
    try {
      bytes = source.read(from, (int) (nextToSend - from));
    } catch (IOException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "shard " + route.shard() + ": a snapshot can't be read: " + e.getMessage());
      isUnusable = true;
      bytes = new byte[0];
    }
    return new Message.SnapshotChunk(route, term, id, mark.membership(), from, total, bytes);
  }

  /** The chunk that the peer asked for last, which may be further back. */
  Message.SnapshotChunk chunkAgain(Message.Route route, long term, long nowNanos) {
    isUnusable |= hasSentAll && askedFor == 0 && offset > 0;
    offset = askedFor;
    nextToSend = askedFor;
    window.clear();
    return chunk(route, term, nowNanos);
  }

  /**
   * Handles a reply, if it is about this snapshot. A reply that asks for an earlier or the same
   * offset is only followed after a while without other replies. Otherwise each duplicated or late
   * message starts another exchange of chunks and replies, and their number grows until the
   * snapshot ends.
   */
  void replied(Message.SnapshotReply reply, long roundTripNanos, long nowNanos) {
    if (!reply.snapshot().equals(id) || reply.next() < 0 || reply.next() > total) {
      return;
    }
    heardAt = nowNanos;
    askedFor = reply.next();
    if (askedFor > 0) {
      takenAt = nowNanos;
    }
    if (askedFor > offset) {
      offset = askedFor;
      nextToSend = Math.max(nextToSend, offset);
      movedAt = nowNanos;
      window.arrived(offset, roundTripNanos, nowNanos);
      if (!SnapshotWindow.isDistant(roundTripNanos) && ++chunksOfSlice == CHUNKS_OF_SLICE) {
        long travelled = CHUNKS_OF_SLICE * Math.max(0, roundTripNanos - NEARBY_NANOS);
        throttle.worked(Math.max(0, nowNanos - sliceBegunAt - travelled), nowNanos);
        chunksOfSlice = 0;
      }
    }
  }

  /** Whether it is time for the next chunk. */
  boolean isDue(long nowNanos) {
    return nextToSend < total && window.hasRoom() && throttle.isRested(nowNanos);
  }

  boolean wantsResend(long nowNanos) {
    boolean waitsForPeer = !window.isEmpty() || nextToSend == total;
    return waitsForPeer && askedFor < total && nowNanos - movedAt > RESEND_NANOS;
  }

  /** Whether the peer has answered several times that it takes nothing yet. */
  boolean isRefused() {
    return heardAt - takenAt > 4 * RESEND_NANOS;
  }

  boolean isGivenUp(long nowNanos) {
    return isUnusable
        || nowNanos - heardAt > GIVE_UP_NANOS
        || nowNanos - takenAt > WITHOUT_ROOM_NANOS;
  }

  @Override
  public void close() {
    window.clear();
    try {
      source.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
