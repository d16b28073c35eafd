package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerLimits;
import dev.kvorum.kvnode.peer.RequestHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A connection for one request and its reply, for a node that may not be a member yet. Begins after
 * the handshake, and accepts no Raft messages and no requests of members.
 */
final class OneShotConnection {

  /** Limits the memory that an unknown client can make this node allocate. */
  static final int QUESTION_BYTES_MAX = 16 << 10;

  /** The handler may need a round of meta's group, and first notice that a lane is dead. */
  private static final Duration TIMEOUT = Duration.ofSeconds(6);

  /** Id of the only request on the connection. */
  private static final long ONLY = 1;

  private OneShotConnection() {}

  /** The asking side. */
  static byte[] ask(PeerChannel channel, byte[] question) throws IOException {
    send(channel, FrameType.REQUEST, Long.BYTES + question.length, out -> out.put(question));
    Frame answer = Handshake.frame(channel, TIMEOUT, Frame.BYTES_MAX);
    ByteBuffer body = answer.body();
    if (answer.type() != FrameType.REPLY || body.remaining() < Long.BYTES + 1) {
      throw new ProtocolException(answer.type() + " instead of a reply");
    }
    body.getLong();
    if (ReplyStatus.of(body.get()) != ReplyStatus.REPLIED) {
      throw new IOException("the other node's handler failed");
    }
    byte[] bytes = new byte[body.remaining()];
    body.get(bytes);
    return bytes;
  }

  /** The answering side. */
  static void serve(PeerChannel channel, Hello hello, RequestHandler handler, PeerLimits limits)
      throws IOException {
    Frame question = Handshake.frame(channel, limits.handshake(), QUESTION_BYTES_MAX);
    ByteBuffer body = question.body();
    if (question.type() != FrameType.REQUEST || body.remaining() < Long.BYTES) {
      throw new ProtocolException(question.type() + " instead of a one-shot request");
    }
    body.getLong();
    byte[] payload = new byte[body.remaining()];
    body.get(payload);
    var answer = new CompletableFuture<byte[]>();
    try {
      handler.handle(hello.self().node(), payload, answer::complete);
    } catch (IllegalArgumentException e) {
      throw new ProtocolException("invalid one-shot request: " + e.getMessage());
    }
    byte[] bytes = await(answer);
    send(
        channel,
        FrameType.REPLY,
        Long.BYTES + 1 + bytes.length,
        out -> out.put(ReplyStatus.REPLIED.code()).put(bytes));
  }

  private interface Writer {
    void write(ByteBuffer out);
  }

  private static void send(PeerChannel channel, FrameType type, int bytes, Writer content)
      throws IOException {
    ByteBuffer out = Handshake.buffer(Frame.HEADER_BYTES + bytes);
    int start = Frame.begin(out);
    out.putLong(ONLY);
    content.write(out);
    Frame.end(out, start, type);
    Handshake.write(channel, out.flip());
  }

  private static byte[] await(CompletableFuture<byte[]> answer) throws IOException {
    try {
      return answer.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("no reply to a one-shot request in time", e);
    }
  }
}
