package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.Reply;
import dev.kvorum.kvnode.raft.Message;

/** An element of a {@link SendQueue}. */
sealed interface OutgoingMessage
    permits OutgoingMessage.Raft, OutgoingMessage.Answering, OutgoingMessage.Signal, OpenRequest {

  /** Messages with a larger payload are sent after heartbeats and small replies. */
  int LARGE_BYTES = 64 << 10;

  /** Size on the wire, header included. */
  int bytes();

  /** Whether urgent messages overtake it. */
  default boolean isLowPriority() {
    return false;
  }

  /** Whether even a full queue accepts it: it is small, and there are few of its kind. */
  default boolean isAlwaysTaken() {
    return false;
  }

  /**
   * @param bytes the size on the wire
   */
  record Raft(Message message, int bytes) implements OutgoingMessage {

    static Raft of(Message message) {
      return new Raft(message, Frame.HEADER_BYTES + MessageCodec.sizeBytes(message));
    }

    /** Appends and snapshot chunks are large, and no election depends on them. */
    @Override
    public boolean isLowPriority() {
      return message instanceof Message.Append || message instanceof Message.SnapshotChunk;
    }
  }

  record Answering(long id, ReplyStatus status, byte[] payload) implements OutgoingMessage {
    @Override
    public int bytes() {
      return Frame.HEADER_BYTES + Long.BYTES + 1 + payload.length;
    }

    @Override
    public boolean isLowPriority() {
      return payload.length > LARGE_BYTES;
    }

    /** There is at most one per open request, and the number of those is limited. */
    @Override
    public boolean isAlwaysTaken() {
      return payload.length <= Reply.CERTAIN_BYTES_MAX;
    }
  }

  enum Signal implements OutgoingMessage {
    PING,
    PONG,
    PULSE,
    /** The last frame: it is written after all queued messages, then the connection ends. */
    GOODBYE,
    /** Ends the connection after all queued messages are written; it has no frame of its own. */
    FINISH;

    @Override
    public int bytes() {
      return Frame.HEADER_BYTES;
    }

    @Override
    public boolean isLowPriority() {
      return this == GOODBYE || this == FINISH;
    }

    @Override
    public boolean isAlwaysTaken() {
      return true;
    }
  }
}
