package dev.kvorum.kvnode.peer.tcp;

/** The outcome of a request. The code is part of the wire format: never renumber. */
enum ReplyStatus {
  REPLIED(0),
  /** The handler has not seen the request, or its long reply didn't fit into the queue. */
  BUSY(1),
  /** The handler threw; whether it had carried out the request is unknown. */
  FAILED(2);

  private final int code;

  ReplyStatus(int code) {
    this.code = code;
  }

  byte code() {
    return (byte) code;
  }

  static ReplyStatus of(int code) throws ProtocolException {
    for (ReplyStatus status : values()) {
      if (status.code == code) {
        return status;
      }
    }
    throw new ProtocolException("unknown reply status " + code + ": sent by a newer version");
  }
}
