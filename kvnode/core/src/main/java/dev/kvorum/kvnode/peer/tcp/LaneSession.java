package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerCounters;
import dev.kvorum.kvnode.peer.PeerResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * One connection that this node has dialed, from the handshake to its end. It sends Raft messages
 * and requests, and receives only replies.
 *
 * <p>Invariant: an accepted request is in {@code open} until it has its response, so that the end
 * of the connection fails all open requests.
 */
final class LaneSession {

  /** How long a connection that was replaced stays open: longer than any request may take. */
  static final Duration REPLIES_AFTER_RENEWAL = Duration.ofSeconds(70);

  private final Connection connection;
  private final PeerCounters counters;
  private final Map<Long, OpenRequest> open = new ConcurrentHashMap<>();
  private final AtomicLong lastId = new AtomicLong();
  private final KeepaliveTimer keepaliveTimer = new KeepaliveTimer(System.nanoTime());

  /** The other node has shut down cleanly: it never handled the requests that have no reply. */
  private volatile boolean saidGoodbye;

  /** The reason why the connection ended; empty while it is open. */
  private final AtomicReference<String> end = new AtomicReference<>("");

  LaneSession(Connection connection, PeerCounters counters) {
    this.connection = connection;
    this.counters = counters;
  }

  void send(OutgoingMessage.Raft message) {
    switch (connection.sendQueue().offer(message)) {
      case TAKEN -> keepaliveTimer.messageSent();
      case FULL, CLOSED -> counters.messagesDropped.increment();
    }
  }

  /** A pulse gets no answer, so it doesn't start the keepalive timer. */
  void pulse() {
    connection.sendQueue().offer(OutgoingMessage.Signal.PULSE);
  }

  /** The other node has reportedly restarted: the next watch sends a ping. */
  void requestPing() {
    keepaliveTimer.messageSent();
  }

  void request(OpenRequest request) {
    request.number(lastId.incrementAndGet());
    open.put(request.id(), request);
    switch (connection.sendQueue().offer(request)) {
      case TAKEN -> keepaliveTimer.messageSent();
      case FULL -> {
        open.remove(request.id());
        request.answer(new PeerResponse.Busy());
      }
      case CLOSED -> {
        open.remove(request.id());
        request.fail("the lane is closed");
      }
    }
  }

  /** Drops a request that its caller has cancelled. */
  void cancel(OpenRequest request) {
    open.remove(request.id());
    request.fail("cancelled");
  }

  /** Runs on the lane's thread until the connection ends. */
  void write() throws IOException {
    connection.writeAll();
  }

  /** Runs on the reading thread until the connection ends. */
  void read() {
    try {
      connection.readAll(this::received);
      close("the other node closed the lane");
    } catch (IOException e) {
      close("the lane broke: " + e.getMessage());
    } finally {
      close("reading failed");
    }
  }

  /** Called at intervals: sends a due ping, and closes a connection that doesn't answer. */
  void watch(long nowNanos, long silenceNanos) {
    if (!open.isEmpty()) {
      keepaliveTimer.messageSent();
    }
    if (keepaliveTimer.isMissing(nowNanos, silenceNanos)) {
      close("no answer to a ping");
    } else if (keepaliveTimer.isDue(nowNanos, silenceNanos / 2)) {
      connection.sendQueue().offer(OutgoingMessage.Signal.PING);
    }
  }

  /** Writes queued messages, then ends. */
  void finish() {
    connection.sendQueue().offer(OutgoingMessage.Signal.FINISH);
  }

  /**
   * Called when {@link #write} has ended because another connection takes over: requests that came
   * too late fail at once, so that they are sent again, and the others still get their replies.
   */
  void retire() {
    connection.sendQueue().close(_ -> {});
    open.values().removeIf(request -> request.failIfUnsent("the lane was renewed"));
  }

  boolean isOpen() {
    return end().isEmpty();
  }

  boolean hasTls() {
    return connection.channel().hasTls();
  }

  /** Closes the connection and fails all open requests. Idempotent; the first reason counts. */
  void close(String why) {
    end.compareAndSet("", why);
    connection.close(_ -> {});
    open.values().forEach(request -> fail(request, why));
    open.clear();
  }

  private void fail(OpenRequest request, String why) {
    if (saidGoodbye) {
      request.answer(new PeerResponse.NotTaken(why));
    } else {
      request.fail(why);
    }
  }

  String end() {
    return end.get();
  }

  long queuedBytes() {
    return connection.sendQueue().queuedBytes();
  }

  private void received(Frame frame) throws IOException {
    keepaliveTimer.frameReceived();
    switch (frame.type()) {
      case REPLY -> answered(frame.body());
      case PONG -> {}
      case GOODBYE -> {
        saidGoodbye = true;
        close("the other node is shutting down");
      }
      case REFUSED -> throw new RefusedException(HelloCodec.refusal(frame));
      case HELLO, RAFT, REQUEST, PING, PULSE ->
          throw new ProtocolException(frame.type() + " on a lane that this node dialed");
    }
  }

  private void answered(ByteBuffer body) throws ProtocolException {
    if (body.remaining() < Long.BYTES + 1) {
      throw new ProtocolException("a reply that ends too early");
    }
    long id = body.getLong();
    ReplyStatus status = ReplyStatus.of(body.get());
    byte[] payload = new byte[body.remaining()];
    body.get(payload);
    OpenRequest request = open.remove(id);
    if (request != null) {
      request.answer(
          switch (status) {
            case REPLIED -> new PeerResponse.Replied(payload);
            case BUSY -> new PeerResponse.Busy();
            case FAILED -> new PeerResponse.Lost("the other node's handler failed");
          });
    }
  }
}
