package dev.kvorum.kvnode.peer.tcp;

/** The type of a frame. Codes and versions are part of the wire format: never renumber. */
enum FrameType {
  /** The sender's identity, the first frame in both directions; see {@link Hello}. */
  HELLO(1, 1),
  /**
   * The reason why the sender closes the connection; see {@link
   * dev.kvorum.kvnode.peer.PeerRefusal}.
   */
  REFUSED(2, 1),
  /** Raft messages, as many as the frame holds. */
  RAFT(3, 1),
  /** u64 request id, payload. */
  REQUEST(4, 1),
  /** u64 request id, {@link ReplyStatus}, payload. Sent on the connection of the request. */
  REPLY(5, 1),
  /** Empty; asks for a {@link #PONG}. */
  PING(6, 1),
  /** Empty; answers a {@link #PING}. */
  PONG(7, 1),
  /** Empty and not answered; the sender is up, though its shards may be quiescent. */
  PULSE(8, 1),
  /**
   * Empty, the last frame of a connection: requests on it that have no reply were not handled and
   * never will be.
   */
  GOODBYE(9, 1);

  private final int code;
  private final int version;

  FrameType(int code, int version) {
    this.code = code;
    this.version = version;
  }

  byte code() {
    return (byte) code;
  }

  byte version() {
    return (byte) version;
  }

  /** The type of a frame; this build reads its own version of it and the one before. */
  static FrameType of(int code, int version) throws ProtocolException {
    for (FrameType type : values()) {
      if (type.code == code) {
        type.checkReadable(version);
        return type;
      }
    }
    throw new ProtocolException("unknown frame type " + code + ": sent by a newer version");
  }

  private void checkReadable(int sent) throws ProtocolException {
    if (sent > version) {
      throw new ProtocolException(
          name()
              + " frame of version "
              + sent
              + ": sent by a newer version, this one reads "
              + version);
    }
    if (sent < Math.max(1, version - 1)) {
      throw new ProtocolException(name() + " frame of version " + sent + ": no longer read");
    }
  }
}
