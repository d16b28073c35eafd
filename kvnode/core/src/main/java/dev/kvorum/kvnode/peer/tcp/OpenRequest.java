package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.peer.PeerResponseHandler;
import java.util.concurrent.atomic.AtomicReference;

/**
 * An open request: makes sure that its handler gets exactly one answer, and the right one of the
 * two failures.
 */
final class OpenRequest implements OutgoingMessage {

  private enum Stage {
    WAITING,
    /** Its bytes are in a buffer that is being written: only the other node knows the outcome. */
    DEPARTED,
    ANSWERED
  }

  private static final byte[] WRITTEN = {};

  private final int bytes;
  private byte[] payload;
  private final PeerResponseHandler handler;
  private final Runnable ended;
  private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.WAITING);

  private volatile long id;

  /**
   * @param ended called exactly once, just before the handler
   */
  OpenRequest(byte[] payload, PeerResponseHandler handler, Runnable ended) {
    this.payload = payload;
    bytes = Frame.HEADER_BYTES + Long.BYTES + payload.length;
    this.handler = handler;
    this.ended = ended;
  }

  /** Marks the request as sent; false if it has its response already and must not be written. */
  boolean markSent() {
    return stage.compareAndSet(Stage.WAITING, Stage.DEPARTED);
  }

  void answer(PeerResponse peerResponse) {
    if (stage.getAndSet(Stage.ANSWERED) != Stage.ANSWERED) {
      deliver(peerResponse);
    }
  }

  /**
   * Fails the request: {@link PeerResponse.NotTaken} if it was not sent, {@link PeerResponse.Lost}
   * if it was.
   */
  void fail(String why) {
    switch (stage.getAndSet(Stage.ANSWERED)) {
      case WAITING -> deliver(new PeerResponse.NotTaken(why));
      case DEPARTED -> deliver(new PeerResponse.Lost(why));
      case ANSWERED -> {}
    }
  }

  /** Fails the request if it was not sent, and returns whether it did. */
  boolean failIfUnsent(String why) {
    boolean isUnsent = stage.compareAndSet(Stage.WAITING, Stage.ANSWERED);
    if (isUnsent) {
      deliver(new PeerResponse.NotTaken(why));
    }
    return isUnsent;
  }

  void number(long newId) {
    id = newId;
  }

  long id() {
    return id;
  }

  /** For the writer, once: a request that waits for its reply doesn't keep its value. */
  byte[] takePayload() {
    byte[] taken = payload;
    payload = WRITTEN;
    return taken;
  }

  @Override
  public int bytes() {
    return bytes;
  }

  /** A handler that throws must not end the lane, which would fail all other requests. */
  private void deliver(PeerResponse peerResponse) {
    ended.run();
    try {
      handler.answered(peerResponse);
    } catch (RuntimeException e) {
      CallbackErrors.report(e);
    }
  }
}
