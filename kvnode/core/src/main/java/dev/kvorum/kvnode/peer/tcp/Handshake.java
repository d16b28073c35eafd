package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerLimits;
import dev.kvorum.kvnode.peer.PeerRefusal;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;

/**
 * The handshake of a connection: the dialing side sends a hello, the other answers with its own or
 * with a refusal, and the dialing side may still refuse that. Every wait has a timeout, which is
 * removed from the channel afterwards.
 */
final class Handshake {

  private Handshake() {}

  /** The dialing side: sends a hello and returns the other's. */
  static Hello ask(PeerChannel channel, Hello mine, PeerLimits limits) throws IOException {
    send(channel, mine);
    return receiveHello(channel, limits);
  }

  static void send(PeerChannel channel, Hello hello) throws IOException {
    ByteBuffer out = buffer(HelloCodec.FRAME_BYTES_MAX);
    HelloCodec.encode(hello, out);
    write(channel, out.flip());
  }

  static void send(PeerChannel channel, PeerRefusal peerRefusal) throws IOException {
    ByteBuffer out = buffer(HelloCodec.FRAME_BYTES_MAX);
    HelloCodec.encode(peerRefusal, out);
    write(channel, out.flip());
  }

  /** Waits for the other's hello. */
  static Hello receiveHello(PeerChannel channel, PeerLimits limits) throws IOException {
    Frame frame = frame(channel, limits.handshake(), HelloCodec.FRAME_BYTES_MAX);
    return switch (frame.type()) {
      case HELLO -> HelloCodec.hello(frame);
      case REFUSED -> throw new RefusedException(HelloCodec.refusal(frame));
      case RAFT, REQUEST, REPLY, PING, PONG, PULSE, GOODBYE ->
          throw new ProtocolException(frame.type() + " before HELLO");
    };
  }

  /** Waits for one frame, of at most {@code bytesMax}. */
  static Frame frame(PeerChannel channel, Duration timeout, int bytesMax) throws IOException {
    channel.setReadTimeout(timeout);
    ByteBuffer header = fill(channel, buffer(Frame.HEADER_BYTES));
    ByteBuffer frame = fill(channel, buffer(Frame.bytesOf(header, bytesMax)).put(header));
    channel.setReadTimeout(Duration.ZERO);
    return Frame.next(frame, bytesMax).orElseThrow();
  }

  private static ByteBuffer fill(PeerChannel channel, ByteBuffer into) throws IOException {
    while (into.hasRemaining()) {
      if (channel.read(into) < 0) {
        throw new EOFException("the connection ended before an answer");
      }
    }
    return into.flip();
  }

  static void write(PeerChannel channel, ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      channel.write(bytes);
    }
  }

  static ByteBuffer buffer(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}
