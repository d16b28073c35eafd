package dev.kvorum.kvnode.peer;

/** Sends the reply to one request. */
@FunctionalInterface
public interface Reply {

  /**
   * A longer reply is dropped if the queue is full, and the asking node gets {@link
   * PeerResponse.Busy}. So a request that changes state must have a shorter reply, be safe to
   * repeat, or name {@linkplain #send(byte[], byte[]) another reply}.
   */
  int CERTAIN_BYTES_MAX = 1 << 10;

  /**
   * Sends the reply without blocking. Only the first call has an effect; a reply to a closed lane
   * is dropped.
   */
  void send(byte[] payload);

  /**
   * As {@link #send(byte[])}, but sends the other reply if the queue is full.
   *
   * @param shorter of {@link #CERTAIN_BYTES_MAX} at most
   */
  default void send(byte[] payload, byte[] shorter) {
    send(payload);
  }
}
