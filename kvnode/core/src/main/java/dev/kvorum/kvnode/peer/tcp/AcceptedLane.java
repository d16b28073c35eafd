package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.Peers;
import dev.kvorum.kvnode.peer.Reply;
import dev.kvorum.kvnode.peer.RequestHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One admitted connection from another node. It receives Raft messages and requests, and sends only
 * replies, so that the end of the connection tells the other node which requests get no reply.
 */
final class AcceptedLane {

  private static final byte[] NOTHING = {};

  private final Hello hello;
  private final Connection connection;
  private final LocalNode local;
  private final RequestHandler handler;
  private final InFlightRequests inFlightRequests = new InFlightRequests();
  private final long openedNanos = System.nanoTime();
  private final CountDownLatch readEnded = new CountDownLatch(1);
  private final CountDownLatch writeEnded = new CountDownLatch(1);

  AcceptedLane(Hello hello, Connection connection, LocalNode local, RequestHandler handler) {
    this.hello = hello;
    this.connection = connection;
    this.local = local;
    this.handler = handler;
  }

  Hello hello() {
    return hello;
  }

  boolean hasTls() {
    return connection.channel().hasTls();
  }

  long ageNanos(long nowNanos) {
    return nowNanos - openedNanos;
  }

  boolean isSameLane(AcceptedLane other) {
    return hello.self().node() == other.hello.self().node()
        && hello.purpose().lane() == other.hello.purpose().lane();
  }

  /**
   * Ends the former connection of the same lane. In a renewal it still gets its replies, and this
   * one waits for its last messages, so that Raft needn't send any again (safety rule S4).
   */
  void takeOverFrom(AcceptedLane former) {
    if (hello.purpose() == hello.purpose().lane()) {
      former.close();
    } else {
      await(former.readEnded, local.limits().handshake());
    }
  }

  /** Runs until the connection ends. */
  void read() throws IOException {
    try {
      connection.readAll(this::received);
    } finally {
      readEnded.countDown();
    }
    if (connection.channel().isHalfClosed()) {
      finish();
      await(writeEnded, LaneSession.REPLIES_AFTER_RENEWAL);
    }
  }

  /** Runs until the connection ends; the reading thread reports the cause. */
  void write() {
    try {
      connection.writeAll();
    } catch (IOException e) {
      close();
    } finally {
      writeEnded.countDown();
    }
  }

  /** Goes on after the timeout, too. */
  private static void await(CountDownLatch ended, Duration timeout) {
    try {
      var _ = ended.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Handles no further requests, and sends GOODBYE once the earlier ones have their replies; the
   * other node then closes the connection. Otherwise a clean shutdown could leave a write with an
   * unknown outcome:
   *
   * <ol>
   *   <li>A node transfers its leaderships and shuts down. Another node doesn't know yet and
   *       forwards a client's write to it.
   *   <li>The connection ends before the write is read.
   *   <li>The other node can't know that, so it must report an unknown outcome.
   * </ol>
   */
  void finish() {
    if (inFlightRequests.close()) {
      goodbye();
    }
  }

  private void goodbye() {
    connection.sendQueue().offer(OutgoingMessage.Signal.GOODBYE);
  }

  void close() {
    connection.close(_ -> {});
  }

  private void received(Frame frame) throws IOException {
    switch (frame.type()) {
      case RAFT -> {
        List<dev.kvorum.kvnode.raft.Message> messages = MessageReader.read(frame);
        local.counters().messagesIn.add(messages.size());
        local.events().received(hello.self().node(), messages);
      }
      case REQUEST -> requested(frame.body());
      case PING -> connection.sendQueue().offer(OutgoingMessage.Signal.PONG);
      case PULSE -> local.events().pulsed(hello.self().node());
      case REFUSED -> throw new RefusedException(HelloCodec.refusal(frame));
      case HELLO, REPLY, PONG, GOODBYE ->
          throw new ProtocolException(frame.type() + " on a lane that this node accepted");
    }
  }

  private void requested(ByteBuffer body) throws ProtocolException {
    if (body.remaining() < Long.BYTES) {
      throw new ProtocolException("a request that ends too early");
    }
    long id = body.getLong();
    byte[] payload = new byte[body.remaining()];
    body.get(payload);
    local.counters().requestsIn.increment();
    int open = inFlightRequests.take();
    if (open == 0) {
      return; // GOODBYE tells the other node that it wasn't handled
    }
    if (open > local.limits().openRequests()) {
      new FirstReply(id).refuse();
    } else {
      handle(id, payload);
    }
  }

  private void handle(long id, byte[] payload) {
    var reply = new FirstReply(id);
    try {
      handler.handle(hello.self().node(), payload, reply);
    } catch (RuntimeException e) {
      reply.send(new OutgoingMessage.Answering(id, ReplyStatus.FAILED, NOTHING), reply.busy);
      CallbackErrors.report(e);
    }
  }

  private final class FirstReply implements Reply {

    private final long id;
    private final OutgoingMessage.Answering busy;
    private final AtomicBoolean answered = new AtomicBoolean();

    FirstReply(long id) {
      this.id = id;
      busy = new OutgoingMessage.Answering(id, ReplyStatus.BUSY, NOTHING);
    }

    @Override
    public void send(byte[] payload) {
      send(replied(payload), busy);
    }

    @Override
    public void send(byte[] payload, byte[] shorter) {
      send(replied(payload), replied(shorter));
    }

    /** Answers that the request was not handled. */
    void refuse() {
      send(busy, busy);
    }

    private OutgoingMessage.Answering replied(byte[] payload) {
      checkSize(payload);
      return new OutgoingMessage.Answering(id, ReplyStatus.REPLIED, payload);
    }

    private void send(OutgoingMessage.Answering answer, OutgoingMessage.Answering ifFull) {
      if (answered.compareAndSet(false, true)) {
        reply(answer, ifFull);
      }
    }
  }

  /**
   * A reply that doesn't fit into the queue is replaced by a shorter one, such as BUSY, and affects
   * only its own request. If the connection were closed instead:
   *
   * <ol>
   *   <li>Clients of a node without a replica read large values faster than the network can
   *       transfer them.
   *   <li>All requests from that node are lost with the connection: other clients' writes have an
   *       unknown outcome, and Raft messages are dropped.
   *   <li>The reads are retried, and cause the same again.
   * </ol>
   */
  private void reply(OutgoingMessage.Answering answer, OutgoingMessage.Answering ifFull) {
    if (connection.sendQueue().offer(answer) == SendQueue.Offered.FULL) {
      connection.sendQueue().offer(ifFull);
    }
    if (inFlightRequests.finish()) {
      goodbye();
    }
  }

  private static void checkSize(byte[] payload) {
    if (payload.length > Peers.PAYLOAD_BYTES_MAX) {
      throw new IllegalArgumentException("a reply of " + payload.length + " bytes");
    }
  }
}
